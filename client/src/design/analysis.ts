/** Asks the language server what the wizard cannot read itself. Without an answer, the wizard works on, and says what was not checked. */
import { ProgressLocation, type Uri, window } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import type { ChangeOutlook, ReleaseSetup } from '../../../core/libraries/release-setup';
import { type FileParams, type OutlookParams, outlookRequest, releaseSetupRequest } from '../../../core/workspace/protocol';

let server: BaseLanguageClient | undefined;

export function connectWizard(client: BaseLanguageClient): void {
  server = client;
}

async function ask<Answer>(request: string, params: FileParams | OutlookParams): Promise<Answer | undefined> {
  return (await server?.sendRequest<Answer | null>(request, params).catch(() => undefined)) ?? undefined;
}

export const releaseSetupIn = (folder: Uri): Promise<ReleaseSetup | undefined> => ask(releaseSetupRequest, { uri: `${folder}` });

export const outlookIn = (folder: Uri, files: OutlookParams['files']): Thenable<ChangeOutlook | undefined> =>
  window.withProgress({ location: ProgressLocation.Window, title: 'Checking the project with this change' }, () =>
    ask<ChangeOutlook>(outlookRequest, { uri: `${folder}`, files }),
  );
