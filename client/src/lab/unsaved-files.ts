/** Saves the open files of a project before a fix is proven. */
import { Uri, window, workspace } from 'vscode';

/**
 * Saves the project's dirty documents, because the lab copies files from disk. Asks first if `testing.saveBeforeTest` is off. Returns false
 * if any stay unsaved.
 */
export async function saveOpenFiles(root: Uri): Promise<boolean> {
  const unsaved = workspace.textDocuments.filter(
    ({ isDirty, uri }) => isDirty && uri.toString().startsWith(Uri.joinPath(root, '/').toString()),
  );
  if (unsaved.length === 0) return true;
  const names = unsaved.map(({ uri }) => workspace.asRelativePath(uri)).join(', ');
  const maySave =
    workspace.getConfiguration('testing').get('saveBeforeTest', true) ||
    (await window.showWarningMessage(
      'Edits are tried on the saved files.',
      { modal: true, detail: `Unsaved: ${names}` },
      'Save and Continue',
    ));
  if (!maySave) return false;
  if ((await Promise.all(unsaved.map((document) => document.save()))).every(Boolean)) return true;
  void window.showErrorMessage(`Could not save ${names}, so nothing was run.`);
  return false;
}
