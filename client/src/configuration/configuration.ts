/** Finds a project's `.netsplit.json`, or writes one to start from. */
import { Uri, window, workspace } from 'vscode';
import { joinWithAnd } from '../../../core/text/words';
import { createFile } from '../edits/apply';
import { exists, pathWithin } from '../workspace/folders';
import { chooseProjectOrFolder, labelOf, mixFileIn, workspaceProjects } from '../workspace/projects';

export const configurationName = '.netsplit.json';

const initialConfiguration = `// Netsplit configuration for this folder and its subfolders.
{
  // Severity of a rule: "error", "warning", "info", "hint" or "off".
  "rules": {},

  // Severities for specific files, as globs relative to this file. If several entries match, the last one that sets a rule wins:
  // { "files": ["lib/my_app/legacy/**"], "rules": {} }
  "overrides": [],

  // Your own wrappers of remote calls that handle failures and timeouts, such as "MyApp.Remote.call".
  "rpcWrappers": [],

  // Files to skip, as globs.
  "exclude": []
}
`;

/** Opens the `.netsplit.json` that governs the project, and creates one if none does. */
export async function createConfiguration(): Promise<void> {
  const chosen = await chooseConfiguration('Folder for .netsplit.json', 'Open a folder first. .netsplit.json is created there.');
  if (!chosen) return;
  const file = Uri.joinPath(chosen.folder, configurationName);
  await createFile(file, initialConfiguration);
  await window.showTextDocument(file);
}

export interface ChosenConfiguration {
  /** The folder of the `.netsplit.json`, which may not exist yet. */
  readonly folder: Uri;
  /** The folder that the user means: a project, which may share the file with others. */
  readonly scope: Uri;
}

/** Chooses the `.netsplit.json` that is in front, or that governs the chosen project. */
export async function chooseConfiguration(placeHolder: string, why: string): Promise<ChosenConfiguration | undefined> {
  const active = window.activeTextEditor?.document.uri;
  const inFront = active?.path.endsWith(`/${configurationName}`) ? Uri.joinPath(active, '..') : undefined;
  const scope = inFront ?? (await chooseProjectOrFolder(placeHolder, why));
  return scope && { scope, folder: inFront ?? (await nearestConfiguredFolder(scope)) ?? scope };
}

/** Asks before a change for the project in `folder` reaches the projects inside it that have no configuration of their own. */
export async function confirmInnerProjects(folder: Uri): Promise<boolean> {
  if (!(await exists(mixFileIn(folder)))) return true;
  const inner = (await workspaceProjects()).filter((root) => pathWithin(folder, root));
  const homes = await Promise.all(inner.map((root) => nearestConfiguredFolder(root)));
  const sharing = inner.filter((_, index) => !homes[index] || !pathWithin(folder, homes[index])).map(labelOf);
  if (sharing.length === 0) return true;
  const question = `Change ${joinWithAnd(sharing.sort())} too?`;
  const detail = `A project inside ${labelOf(folder)} shares its ${configurationName}, unless it has one of its own.`;
  return (await window.showWarningMessage(question, { modal: true, detail }, 'Change All')) !== undefined;
}

/**
 * Finds the nearest folder at or above `folder` with a `.netsplit.json`, which a new file would shadow. As in the server, folders outside
 * the workspace count only within a git repository.
 */
async function nearestConfiguredFolder(folder: Uri, found?: Uri): Promise<Uri | undefined> {
  const nearest = found ?? ((await exists(Uri.joinPath(folder, configurationName))) ? folder : undefined);
  if ((nearest && workspace.getWorkspaceFolder(nearest)) || (await exists(Uri.joinPath(folder, '.git')))) return nearest;
  const parent = Uri.joinPath(folder, '..');
  return parent.path === folder.path ? undefined : nearestConfiguredFolder(parent, nearest);
}
