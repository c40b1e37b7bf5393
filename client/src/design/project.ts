/** Locates and reads the workspace's Mix project for the design wizard. */

import { Range, Uri, workspace } from 'vscode';
import type { PlanConflict, ProjectFacts } from '../../../design/code/types';
import type { ProposedConflict } from '../preview/conflicts';
import { exists } from '../workspace/folders';
import { mixFileIn, onlyProject } from '../workspace/projects';
import { plan } from './analysis';

/** Reads the facts of the Mix project at `root`, by default the workspace's only one. The facts are empty if there is none. */
export async function projectOf(root?: Uri): Promise<ProjectFacts> {
  const found = root ?? (await onlyProject());
  const unsaved = new Map(
    workspace.textDocuments.flatMap((one) => (one.isDirty && !one.isUntitled ? [[`${one.uri}`, one.getText()]] : [])),
  );
  const facts = found && (await plan('project', `${found}`, unsaved));
  return (
    facts ?? { dependencies: [], files: new Map(), now: Date.now(), ...(found && (await exists(mixFileIn(found))) && { isUnread: true }) }
  );
}

/** Reads a file as the plan saw it, so that the preview refuses one that has changed since. */
export const plannedTextsIn =
  (folder: Uri, { files }: Pick<ProjectFacts, 'files'>) =>
  async (path: string): Promise<string | undefined> =>
    files.get(path) || textOf(Uri.joinPath(folder, path));

export const conflictsIn = (folder: Uri, conflicts: readonly PlanConflict[] = []): readonly ProposedConflict[] =>
  conflicts.map(({ path, line, message }) => ({ message, uri: Uri.joinPath(folder, path), range: new Range(line, 0, line, 0) }));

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
