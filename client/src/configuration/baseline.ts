/** *Write a Baseline*: records the findings of the saved files, and names that file in `.netsplit.json`. */
import { ProgressLocation, Uri, window, workspace } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { baselineIn } from '../../../core/workspace/configuration-edit';
import { textOf } from '../design/project';
import type { LabCli } from '../lab/cli';
import { showOutcome } from '../ui/outcome';
import { chooseFolder, exists, pathWithin } from '../workspace/folders';
import { configure } from './configure';

const configurationName = '.netsplit.json';

export async function writeBaseline(client: BaseLanguageClient, cli: LabCli | undefined): Promise<void> {
  const folder = await baselineFolder();
  if (!folder) return;
  if (!cli || folder.scheme !== 'file')
    return showOutcome({ done: false, text: 'Writing a baseline needs a folder on disk. Open a clone of the project.' });
  const configuration = Uri.joinPath(folder, configurationName);
  const baseline = baselineIn((await textOf(configuration)) ?? '') || 'netsplit-baseline.json';
  const file = Uri.joinPath(folder, baseline);
  const relative = pathWithin(folder, file);
  // A baseline outside the folder may be shared. Rewriting it from this folder alone would drop the other folders' entries.
  if (relative === undefined)
    return showOutcome({ done: false, text: `${baseline} is outside this folder. Open the .netsplit.json beside it, and try again.` });
  if ((await exists(file)) && !(await confirmReplace(file))) return;
  const outcome = await window.withProgress(
    { location: ProgressLocation.Notification, title: 'Writing the baseline', cancellable: true },
    async (_, token) => {
      const result = await cli.writeBaseline(folder.fsPath, relative, token);
      return token.isCancellationRequested && !result.done ? undefined : result;
    },
  );
  if (!outcome?.done) return showOutcome(outcome);
  await configure(client, { uri: client.code2ProtocolConverter.asUri(configuration), change: { baseline } });
  await showOutcome({ done: true, text: `${outcome.text} Commit it with .netsplit.json.`, file });
}

async function confirmReplace(file: Uri): Promise<boolean> {
  const detail = 'All current findings will be hidden, including the new ones.';
  return (await window.showWarningMessage(`Replace ${workspace.asRelativePath(file)}?`, { modal: true, detail }, 'Replace')) !== undefined;
}

/**
 * Returns the folder of the `.netsplit.json` in the active editor. Falls back to the chosen workspace folder's nearest configured ancestor,
 * then to that folder itself.
 */
async function baselineFolder(): Promise<Uri | undefined> {
  const active = window.activeTextEditor?.document.uri;
  if (active?.path.endsWith(`/${configurationName}`)) return Uri.joinPath(active, '..');
  const folder = await chooseFolder('Folder for the baseline', 'Open a folder first. The baseline is written there.');
  return folder && ((await nearestConfiguredFolder(folder.uri)) ?? folder.uri);
}

/**
 * Finds the nearest folder at or above `folder` with a `.netsplit.json`, which a new file would shadow. As in the server, parent folders
 * count only within a git repository.
 */
async function nearestConfiguredFolder(folder: Uri, found?: Uri): Promise<Uri | undefined> {
  const nearest = found ?? ((await exists(Uri.joinPath(folder, configurationName))) ? folder : undefined);
  if (await exists(Uri.joinPath(folder, '.git'))) return nearest;
  const parent = Uri.joinPath(folder, '..');
  return parent.path === folder.path ? undefined : nearestConfiguredFolder(parent, nearest);
}
