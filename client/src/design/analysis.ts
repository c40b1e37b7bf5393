/** Asks the language server what the wizard cannot read itself. Without an answer, the wizard works on, and says what was not checked. */

import { ProgressLocation, type Uri, window } from 'vscode';
import type { ChangeOutlook } from '../../../core/libraries/release-setup';
import { planRequest } from '../../../core/workspace/protocol';
import { withProposals } from '../../../design/code/changes';
import { withRequirements } from '../../../design/code/requirements/needs';
import type { CodeFile, GeneratedCode, ProjectFacts } from '../../../design/code/types';
import { decide } from '../../../design/decide/decide';
import type { Situation } from '../../../design/decide/types';
import { fromWire, toWire } from '../../../design/shared/wire';
import type { Planner } from '../../../design/show/planner';
import { codeForSelection, withoutFiles } from '../../../design/show/report';
import { askServer } from '../server/requests';

/** Calls one of the planner's functions in the server. */
export async function plan<Name extends keyof Planner>(
  name: Name,
  ...args: Parameters<Planner[Name]>
): Promise<Awaited<ReturnType<Planner[Name]>> | undefined> {
  const answer = await askServer<string>(planRequest, { call: toWire([name, ...args]) });
  return answer === undefined ? undefined : fromWire<Awaited<ReturnType<Planner[Name]>>>(answer);
}

/** The code with all its edits, since the preview shows their conflicts. If the server does not answer, code for a project is refused. */
export async function codeFor(situation: Situation, project: ProjectFacts): Promise<GeneratedCode> {
  const code = await plan('code', situation, project);
  if (code) return withProposals(code);
  return codeForSelection(decide(situation), project.files.size > 0 ? { ...withoutFiles(project), isUnread: true } : project);
}

/** Judges the code's requirements on the project as it is once these files are written. */
export async function judgedIn(folder: Uri, code: GeneratedCode, files: readonly CodeFile[]): Promise<GeneratedCode> {
  return code.needs ? withRequirements(code, await plan('setup', `${folder}`, files)) : code;
}

export const outlookIn = (folder: Uri, files: readonly CodeFile[]): Thenable<ChangeOutlook | undefined> =>
  window.withProgress({ location: ProgressLocation.Window, title: 'Checking this change' }, () => plan('outlook', `${folder}`, files));
