/** The conflicts of a previewed edit: their lines for the page, and the way back to them after *Apply Anyway*. */
import { diffLines } from 'diff';
import { Range, type Uri, ViewColumn, window, workspace } from 'vscode';
import { countWithNoun } from '../../../core/text/words';
import type { PreviewConflict } from '../../webview/preview/page';
import { type FileChange, readFileStates } from '../edits/changes';
import { filesWithout } from '../edits/save';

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

/** Offers the list of conflicts, which closes with the preview. The message can outlive the edit. */
export async function remindOfConflicts(conflicts: readonly ProposedConflict[], edit: readonly FileChange[]): Promise<undefined> {
  for (let left = conflicts; left.length > 0;) {
    const message = `The edit is applied. Deal with its ${countWithNoun(left.length, `${left === conflicts ? '' : 'other '}conflict`)}.`;
    if (!(await window.showWarningMessage(message, 'Go to Conflict'))) return;
    const files = (await readFileStates(edit)).filter(({ before, text }) => before !== text);
    if (filesWithout(files).length === files.length) return void window.showInformationMessage('The edit is no longer applied.');
    const items = left.map((conflict) => {
      const { before = '', document } = files.find(({ uri }) => `${uri}` === `${conflict.uri}`) ?? {};
      const line = document ? lineAfter(before, document.getText(), conflict.range.start.line) : conflict.range.start.line;
      const moved = { ...conflict, range: new Range(line, 0, line, 0) };
      return { label: labelOf(moved), detail: conflict.message.replaceAll('`', ''), conflict, moved };
    });
    const chosen = await window.showQuickPick(items, { title: 'Conflicts', matchOnDetail: true });
    if (!chosen) return;
    await showConflict(chosen.moved);
    left = left.filter((conflict) => conflict !== chosen.conflict);
  }
}

/** Returns the 0-based line that `line` has become. For a rewritten line, that is the start of its replacement. */
function lineAfter(before: string, text: string, line: number): number {
  let [old, now] = [0, 0];
  // An edit that wraps code in a block indents its lines.
  for (const { count, added, removed } of diffLines(before, text, { ignoreWhitespace: true })) {
    if (!added && line < old + count) return removed ? now : now + line - old;
    if (!added) old += count;
    if (!removed) now += count;
  }
  return now;
}
