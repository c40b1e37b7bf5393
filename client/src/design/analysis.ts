/** Asks the language server what the wizard cannot read itself. Without an answer, the wizard works on, and says what was not checked. */
import { ProgressLocation, type Uri, window } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import type { ChangeOutlook, ReleaseSetup } from '../../../core/libraries/release-setup';
import { type OutlookParams, outlookRequest, type ReleaseSetupParams, releaseSetupRequest } from '../../../core/workspace/protocol';
import { withRequirements } from '../../../design/code/requirements/needs';
import type { GeneratedCode } from '../../../design/code/types';

let server: BaseLanguageClient | undefined;

export function connectWizard(client: BaseLanguageClient): void {
  server = client;
}

async function ask<Answer>(request: string, params: ReleaseSetupParams): Promise<Answer | undefined> {
  return (await server?.sendRequest<Answer | null>(request, params).catch(() => undefined)) ?? undefined;
}

export const releaseSetupIn = (folder: Uri): Promise<ReleaseSetup | undefined> => ask(releaseSetupRequest, { uri: `${folder}` });

/** Judges the code's requirements on the project as it is once these files are written. */
export async function judgedIn(folder: Uri, code: GeneratedCode, files: OutlookParams['files']): Promise<GeneratedCode> {
  return code.needs ? withRequirements(code, await ask(releaseSetupRequest, { uri: `${folder}`, files })) : code;
}

export const outlookIn = (folder: Uri, files: OutlookParams['files']): Thenable<ChangeOutlook | undefined> =>
  window.withProgress({ location: ProgressLocation.Window, title: 'Checking this change' }, () =>
    ask<ChangeOutlook>(outlookRequest, { uri: `${folder}`, files }),
  );
