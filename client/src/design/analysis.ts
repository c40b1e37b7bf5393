/** Asks the language server what the wizard cannot read itself. Without an answer, the wizard works on, and says what was not checked. */

import { ProgressLocation, type Uri, window } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import type { ChangeOutlook } from '../../../core/libraries/release-setup';
import {
  type OutlookParams,
  outlookRequest,
  planRequest,
  type ReleaseSetupParams,
  releaseSetupRequest,
} from '../../../core/workspace/protocol';
import { withProposals } from '../../../design/code/changes';
import { withRequirements } from '../../../design/code/requirements/needs';
import type { GeneratedCode, ProjectFacts } from '../../../design/code/types';
import { decide } from '../../../design/decide/decide';
import type { Situation } from '../../../design/decide/types';
import { fromWire, toWire } from '../../../design/shared/wire';
import type { Planner } from '../../../design/show/planner';
import { codeForSelection, withoutFiles } from '../../../design/show/report';

let server: BaseLanguageClient | undefined;

export function connectWizard(client: BaseLanguageClient): void {
  server = client;
}

async function ask<Answer>(request: string, params: ReleaseSetupParams | { call: string }): Promise<Answer | undefined> {
  return (await server?.sendRequest<Answer | null>(request, params).catch(() => undefined)) ?? undefined;
}

/** Calls one of the planner's functions in the server. */
export async function plan<Name extends keyof Planner>(
  name: Name,
  ...args: Parameters<Planner[Name]>
): Promise<Awaited<ReturnType<Planner[Name]>> | undefined> {
  const answer = await ask<string>(planRequest, { call: toWire([name, ...args]) });
  return answer === undefined ? undefined : fromWire<Awaited<ReturnType<Planner[Name]>>>(answer);
}

/** The code with all its edits, since the preview shows their conflicts. If the server does not answer, the code is refused. */
export async function codeFor(situation: Situation, project: ProjectFacts): Promise<GeneratedCode> {
  if (project.files.size === 0) return codeForSelection(decide(situation), project);
  const code = await plan('code', situation, project);
  return code ? withProposals(code) : codeForSelection(decide(situation), { ...withoutFiles(project), isUnread: true });
}

/** Judges the code's requirements on the project as it is once these files are written. */
export async function judgedIn(folder: Uri, code: GeneratedCode, files: OutlookParams['files']): Promise<GeneratedCode> {
  return code.needs ? withRequirements(code, await ask(releaseSetupRequest, { uri: `${folder}`, files })) : code;
}

export const outlookIn = (folder: Uri, files: OutlookParams['files']): Thenable<ChangeOutlook | undefined> =>
  window.withProgress({ location: ProgressLocation.Window, title: 'Checking this change' }, () =>
    ask<ChangeOutlook>(outlookRequest, { uri: `${folder}`, files }),
  );
