/** Applies an edit through VS Code's refactor preview. */
import { Position, type Uri, type WorkspaceEdit, window, workspace } from 'vscode';

/**
 * VS Code opens the preview only if a change needs confirmation, and it unticks that change. So the mark goes on a change that does nothing,
 * and the real ones stay ticked. No file is saved.
 */
export async function previewEdit(edit: WorkspaceEdit, file: Uri, label: string): Promise<void> {
  const confirmation = { label, needsConfirmation: true };
  // The preview does not list the creation of a file that exists.
  if (file.scheme === 'untitled') edit.insert(file, new Position(0, 0), '', confirmation);
  else edit.createFile(file, { ignoreIfExists: true }, confirmation);
  const editor = window.activeTextEditor;
  await workspace.applyEdit(edit);
  // The panel may keep the focus, which a tab stop needs.
  if (editor) await window.showTextDocument(editor.document, editor.viewColumn);
}
