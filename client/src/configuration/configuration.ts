/** The command that writes a `.netsplit.json` to start from. */
import { Uri, window, workspace } from 'vscode';
import { chooseFolder, exists } from '../workspace/folders';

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

/** Creates `.netsplit.json` unless it exists, and opens it. If several folders are open, the user picks one. */
export async function createConfiguration(): Promise<void> {
  const folder = await chooseFolder('Folder for .netsplit.json', 'Open a folder first. .netsplit.json is created there.');
  if (!folder) return;
  const file = Uri.joinPath(folder.uri, '.netsplit.json');
  if (!(await exists(file))) await workspace.fs.writeFile(file, new TextEncoder().encode(initialConfiguration));
  await window.showTextDocument(file);
}
