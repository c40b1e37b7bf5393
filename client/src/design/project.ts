/** Locates and reads the workspace's Mix project for the design wizard. */

import { Uri, workspace } from 'vscode';
import { decodeLossy } from '../../../core/text/encoding';
import { projectFacts } from '../../../design/code/project';
import type { ProjectFacts } from '../../../design/code/types';
import { exists } from '../workspace/folders';
import { onlyProject } from '../workspace/projects';
import { releaseSetupIn } from './analysis';

/** Reads the facts of the Mix project at `root`, by default the workspace's only one. The facts are empty if there is none. */
export async function projectOf(root?: Uri): Promise<ProjectFacts> {
  const found = root ?? (await onlyProject());
  return projectFacts({
    now: Date.now(),
    setup: async () => found && releaseSetupIn(found),
    read: async (path) => found && textOf(Uri.joinPath(found, path)),
    // Read the file directly: opening it as a document would send it to every language server.
    peek: async (path) => found && workspace.fs.readFile(Uri.joinPath(found, path)).then(decodeLossy, () => undefined),
    list: async (path) =>
      found
        ? workspace.fs.readDirectory(Uri.joinPath(found, path)).then(
            (entries) => entries.map(([name]) => name),
            () => [],
          )
        : [],
  });
}

/**
 * Parses a project folder's URI from a command argument or a restored page. Returns undefined if it is outside the workspace, because files
 * will be created in it.
 */
export function parseProjectUri(uri: unknown): Uri | undefined {
  const root = typeof uri === 'string' ? Uri.joinPath(Uri.parse(uri), '.') : undefined;
  return root && workspace.getWorkspaceFolder(root) && root;
}

/** Returns the file's text, including unsaved changes, or undefined if it does not exist. */
export async function textOf(file: Uri): Promise<string | undefined> {
  return (await exists(file)) ? (await workspace.openTextDocument(file)).getText() : undefined;
}
