/** The part of the gate that needs no project and no rule. The edits of the wizard and the snippets pass only this. */
import type { FileFacts } from '../../elixir/facts';
import type { EditFault } from './change';
import { undefinedNames } from './undefined-names';

/** Why an edit breaks the file. If it already had a syntax error, its bindings and uses are unreliable. */
export function brokenCodeOf(before: FileFacts, after: FileFacts): EditFault | undefined {
  if (before.broken) return undefined;
  return after.broken ? syntaxFault : undefinedNames({ before, after, project: undefined })[0];
}

export const syntaxFault: EditFault = { reason: 'leaves a syntax error' };
