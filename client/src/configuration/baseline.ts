/** *Write a Baseline*: records the findings of the saved files, and names that file in `.netsplit.json`. */
import { ProgressLocation, RelativePattern, Uri, window, workspace } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { joinWithAnd } from '../../../core/text/words';
import { baselineIn } from '../../../core/workspace/configuration-edit';
import { textOf } from '../design/project';
import type { LabCli } from '../lab/cli';
import { showOutcome } from '../ui/outcome';
import { exists, pathWithin } from '../workspace/folders';
import { excludedFoldersGlob } from '../workspace/projects';
import { chooseConfigurationFolder, configurationName } from './configuration';
import { configure } from './configure';

export async function writeBaseline(client: BaseLanguageClient, cli: LabCli | undefined): Promise<void> {
  const folder = await chooseConfigurationFolder('Folder for the baseline', 'Open a folder first. The baseline is written there.');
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
  await showOutcome({ done: true, text: `${outcome.text} Commit it with .netsplit.json.${await noteOnInnerConfigurations(folder)}`, file });
}

async function confirmReplace(file: Uri): Promise<boolean> {
  const detail = 'All current findings will be hidden, including the new ones.';
  return (await window.showWarningMessage(`Replace ${workspace.asRelativePath(file)}?`, { modal: true, detail }, 'Replace')) !== undefined;
}

/** A file has only its nearest configuration, so the baseline does not reach the folders that have their own. */
async function noteOnInnerConfigurations(folder: Uri): Promise<string> {
  const found = await workspace.findFiles(new RelativePattern(folder, `*/**/${configurationName}`), excludedFoldersGlob);
  const names = found.map((file) => workspace.asRelativePath(Uri.joinPath(file, '..'))).sort();
  return names.length === 0 ? '' : ` It hides nothing in folders with their own ${configurationName}: ${joinWithAnd(names)}.`;
}
