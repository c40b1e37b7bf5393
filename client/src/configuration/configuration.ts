/** Finds a project's `.netsplit.json`, or writes one to start from. */
import { Uri, window, workspace } from 'vscode';
import { exists } from '../workspace/folders';
import { chooseProjectOrFolder } from '../workspace/projects';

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
  const folder = await chooseConfigurationFolder('Folder for .netsplit.json', 'Open a folder first. .netsplit.json is created there.');
  if (!folder) return;
  const file = Uri.joinPath(folder, configurationName);
  if (!(await exists(file))) await workspace.fs.writeFile(file, new TextEncoder().encode(initialConfiguration));
  await window.showTextDocument(file);
}

/** Returns the folder of the `.netsplit.json` that is in front or governs the chosen project. If there is none, returns the project's. */
export async function chooseConfigurationFolder(placeHolder: string, why: string): Promise<Uri | undefined> {
  const active = window.activeTextEditor?.document.uri;
  if (active?.path.endsWith(`/${configurationName}`)) return Uri.joinPath(active, '..');
  const root = await chooseProjectOrFolder(placeHolder, why);
  return root && ((await nearestConfiguredFolder(root)) ?? root);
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
