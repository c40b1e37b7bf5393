/** Helpers for workspace folders and URIs. */
import { FileSystemError, Uri, type WorkspaceFolder, window, workspace } from 'vscode';

/** Returns the active file's open folder, else the only one, else the user's choice. If none is open, shows `why` as an error and returns undefined. */
export async function chooseFolder(placeHolder: string, why: string): Promise<WorkspaceFolder | undefined> {
  const folders = workspace.workspaceFolders ?? [];
  if (folders.length === 0) {
    void window.showErrorMessage(why);
    return undefined;
  }
  const active = window.activeTextEditor && workspace.getWorkspaceFolder(window.activeTextEditor.document.uri);
  return active ?? (folders.length === 1 ? folders[0] : window.showWorkspaceFolderPick({ placeHolder }));
}

export async function exists(file: Uri): Promise<boolean> {
  try {
    await workspace.fs.stat(file);
    return true;
  } catch (error) {
    if (error instanceof FileSystemError && error.code === 'FileNotFound') return false;
    throw error;
  }
}

/** Returns the file's path relative to the folder, or undefined if it is outside. */
export function pathWithin({ path: folder }: Uri, { path }: Uri): string | undefined {
  const prefix = folder.replace(/\/?$/, '/');
  return path.startsWith(prefix) ? path.slice(prefix.length) : undefined;
}

/** The nearest folder above the file that has a `mix.exs`. */
export async function mixFolderAbove(file: Uri): Promise<Uri | undefined> {
  const folder = Uri.joinPath(file, '..');
  if (folder.path === file.path) return undefined;
  return (await exists(Uri.joinPath(folder, 'mix.exs'))) ? folder : mixFolderAbove(folder);
}
