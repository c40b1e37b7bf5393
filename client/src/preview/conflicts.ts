/** The conflicts of a previewed edit: their lines for the page, and the way back to them after *Apply Anyway*. */
import { diffLines } from 'diff';
import { Range, type Uri, ViewColumn, window, workspace } from 'vscode';
import { countWithNoun } from '../../../core/text/words';
import type { PreviewConflict } from '../../webview/preview/page';
import type { FileChange } from './changes';

/** A line that the user must check or change for the edit to be right. */
export interface ProposedConflict {
  readonly message: string;
  readonly uri: Uri;
  /** In the text before the edit. */
  readonly range: Range;
}

const labelOf = ({ uri, range }: ProposedConflict): string => `${workspace.asRelativePath(uri)}:${range.start.line + 1}`;

export async function describeConflict(conflict: ProposedConflict): Promise<PreviewConflict> {
  const { message, uri, range } = conflict;
  const document = await workspace.openTextDocument(uri).then(undefined, () => undefined);
  const code = document?.getText(new Range(range.start.line, 0, range.start.line + 1, 0)).trim() ?? '';
  return { message, place: labelOf(conflict), code };
}

export const showConflict = ({ uri, range }: ProposedConflict, viewColumn = ViewColumn.Active): Thenable<unknown> =>
  window.showTextDocument(uri, { selection: range, viewColumn });

/** Offers the list of conflicts, which closes with the preview. */
export async function remindOfConflicts(conflicts: readonly ProposedConflict[], files: readonly FileChange[]): Promise<void> {
  const items = conflicts.map((conflict) => {
    const file = files.find(({ uri }) => `${uri}` === `${conflict.uri}`);
    const line = file ? lineAfter(file, conflict.range.start.line) : conflict.range.start.line;
    const moved = { ...conflict, range: new Range(line, 0, line, 0) };
    return { label: labelOf(moved), detail: conflict.message.replaceAll('`', ''), moved };
  });
  for (let left = items; left.length > 0;) {
    const message = `The edit is applied. Deal with its ${countWithNoun(left.length, `${left === items ? '' : 'other '}conflict`)}.`;
    if (!(await window.showWarningMessage(message, 'Go to Conflict'))) return;
    const chosen = await window.showQuickPick(left, { title: 'Conflicts', matchOnDetail: true });
    if (!chosen) return;
    await showConflict(chosen.moved);
    left = left.filter((item) => item !== chosen);
  }
}

/** Returns the 0-based line that `line` has become. For a rewritten line, that is the start of its replacement. */
function lineAfter({ before = '', text }: FileChange, line: number): number {
  let [old, now] = [0, 0];
  // An edit that wraps code in a block indents its lines.
  for (const { count, added, removed } of diffLines(before, text, { ignoreWhitespace: true })) {
    if (!added && line < old + count) return removed ? now : now + line - old;
    if (!added) old += count;
    if (!removed) now += count;
  }
  return now;
}
