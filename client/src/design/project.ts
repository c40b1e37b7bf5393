/** The Mix project of the open folders. */

import { Uri, type WorkspaceFolder, workspace } from 'vscode';
import { decodeLossy, decodeText } from '../../../core/text/encoding';
import { projectFacts } from '../../../design/code/project';
import type { ProjectFacts } from '../../../design/code/types';
import { exists } from '../folders';

/** What the first folder with a mix.exs says of itself; nothing is known without one. */
export async function projectOf(folder?: WorkspaceFolder): Promise<ProjectFacts> {
  const found = folder ?? (await mixFolder());
  return projectFacts({
    now: Date.now(),
    read: async (path) => found && textOf(Uri.joinPath(found.uri, path)),
    // Opening a document would also send it to every language server.
    peek: async (path) => found && workspace.fs.readFile(Uri.joinPath(found.uri, path)).then(decodeLossy, () => undefined),
    list: async (path) =>
      found
        ? workspace.fs.readDirectory(Uri.joinPath(found.uri, path)).then(
            (entries) => entries.map(([name]) => name),
            () => [],
          )
        : [],
  });
}

/** The first folder that has a mix.exs. */
export async function mixFolder(): Promise<WorkspaceFolder | undefined> {
  for (const folder of workspace.workspaceFolders ?? []) {
    if (await exists(Uri.joinPath(folder.uri, 'mix.exs'))) return folder;
  }
  return undefined;
}

/** Whether the editor could not decode a file, so that saving it would replace some of its characters. */
export async function isMisread(file: Uri, text: string): Promise<boolean> {
  if (!text.includes('\uFFFD')) return false;
  return 'reason' in decodeText(await workspace.fs.readFile(file));
}

/** The text as the editor has it; undefined where there is no such file. */
export async function textOf(file: Uri): Promise<string | undefined> {
  return (await exists(file)) ? (await workspace.openTextDocument(file)).getText() : undefined;
}
