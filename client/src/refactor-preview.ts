/** Applies an edit through VS Code's refactor preview. */
import { Position, Range, SnippetTextEdit, type TextEditor, type Uri, WorkspaceEdit, window, workspace } from 'vscode';

/**
 * Previews and applies `edit` without saving. `snippets` are its edits in `file`, if it has tab stops.
 * VS Code opens the preview only if a change has `needsConfirmation`, and unticks that change. So the flag goes on a no-op change, and the
 * real ones stay ticked.
 */
export async function previewEdit(label: string, edit: WorkspaceEdit, file: Uri, snippets: readonly SnippetTextEdit[]): Promise<void> {
  const confirmation = { label, needsConfirmation: true };
  // Creating an existing file is a no-op that the preview does not list.
  if (file.scheme === 'untitled') edit.insert(file, new Position(0, 0), '', confirmation);
  else edit.createFile(file, { ignoreIfExists: true }, confirmation);
  const column = window.activeTextEditor?.viewColumn;
  if (!(await workspace.applyEdit(edit))) return;
  await restoreTabStops(await window.showTextDocument(await workspace.openTextDocument(file), column), snippets);
}

const firstTabStopPattern = /(?<!\\)\$\{1:(?:\\.|[^\\}])*\}/;

/** Converts a snippet to plain text. Handles only escapes and tab stops, which is all that the server uses. */
const insertedText = (snippet: string): string => snippet.replace(/\\(.)|\$\{\d+:|\}/g, '$1');

/** If the preview's diff was open, VS Code has inserted the snippets as plain text. This replaces that text with the snippets. */
async function restoreTabStops({ document, selection }: TextEditor, snippets: readonly SnippetTextEdit[]): Promise<void> {
  const [stop] = firstTabStopPattern.exec(snippets.map(({ snippet }) => snippet.value).join('')) ?? [];
  if (stop === undefined || document.getText(selection) === insertedText(stop)) return;
  const again: SnippetTextEdit[] = [];
  let addedLines = 0;
  for (const { range, snippet } of snippets) {
    const text = insertedText(snippet.value);
    const start = range.start.translate(addedLines);
    const inserted = new Range(start, document.positionAt(document.offsetAt(start) + text.length));
    // Give up if the text differs: the user has unticked a change.
    if (document.getText(inserted) !== text) return;
    again.push(Object.assign(new SnippetTextEdit(inserted, snippet), { keepWhitespace: true }));
    addedLines = inserted.end.line - range.end.line;
  }
  const edit = new WorkspaceEdit();
  edit.set(document.uri, again);
  await workspace.applyEdit(edit);
}
