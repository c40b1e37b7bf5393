/** *Write a Baseline*: records the findings of the saved files, and names that file in `.netsplit.json`. */
import { ProgressLocation, RelativePattern, Uri, window, workspace } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { joinWithAnd } from '../../../core/text/words';
import { baselineIn } from '../../../core/workspace/configuration-edit';
import { pathFrom } from '../../../core/workspace/places';
import { textOf } from '../design/project';
import type { LabCli } from '../lab/cli';
import { showOutcome } from '../ui/outcome';
import { askOne } from '../ui/quick-input';
import { exists, pathWithin } from '../workspace/folders';
import { excludedFoldersGlob, labelOf, mixFileIn, workspaceProjects } from '../workspace/projects';
import { chooseConfiguration, configurationName, confirmInnerProjects } from './configuration';
import { configure } from './configure';

export async function writeBaseline(client: BaseLanguageClient, cli: LabCli | undefined): Promise<void> {
  const chosen = await chooseConfiguration('Folder for the baseline', 'Open a folder first. The baseline is written there.');
  const scope = chosen && (await narrowToProject(chosen.scope));
  if (!scope) return;
  const { folder } = chosen;
  if (!cli || folder.scheme !== 'file')
    return showOutcome({ done: false, text: 'Writing a baseline needs a folder on disk. Open a clone of the project.' });
  const configuration = Uri.joinPath(folder, configurationName);
  const baseline = baselineIn((await textOf(configuration)) ?? '') || 'netsplit-baseline.json';
  const file = Uri.joinPath(folder, baseline);
  // A repository's configuration must not make this write just anywhere.
  if (pathWithin(folder, file) === undefined && !workspace.getWorkspaceFolder(file))
    return showOutcome({ done: false, text: `${baseline} is outside the workspace. Open the folder that has it, and try again.` });
  const part = pathWithin(folder, scope) || undefined;
  if (!(await confirmInnerProjects(scope)) || ((await exists(file)) && !(await confirmReplace(file, part)))) return;
  const outcome = await window.withProgress(
    { location: ProgressLocation.Notification, title: 'Writing the baseline', cancellable: true },
    async (_, token) => {
      const result = await cli.writeBaseline(folder.fsPath, part ?? '.', pathFrom(folder.path, file.path), token);
      return token.isCancellationRequested && !result.done ? undefined : result;
    },
  );
  if (!outcome?.done) return showOutcome(outcome);
  await configure(client, { uri: client.code2ProtocolConverter.asUri(configuration), change: { baseline } });
  const only = part ? ` Only those of ${part} were recorded.` : '';
  await showOutcome({
    done: true,
    text: `${outcome.text}${only} Commit it with .netsplit.json.${await noteOnInnerConfigurations(scope)}`,
    file,
  });
}

/** Asks which project is meant if the folder has several, and is none itself. */
async function narrowToProject(folder: Uri): Promise<Uri | undefined> {
  const inside = (await workspaceProjects()).filter((root) => pathWithin(folder, root));
  if (inside.length < 2 || (await exists(mixFileIn(folder)))) return folder;
  const items = inside.map((value) => ({ label: labelOf(value), value })).sort((a, b) => a.label.localeCompare(b.label));
  return askOne('Which project?', [...items, { label: `The whole folder ${labelOf(folder)}`, value: folder }]);
}

/** `part` is the project's folder, if the baseline is shared. */
async function confirmReplace(file: Uri, part: string | undefined): Promise<boolean> {
  const others = part ? ' The entries of other folders stay.' : '';
  const detail = `All current findings${part ? ` of ${part}` : ''} will be hidden, including the new ones.${others}`;
  return (await window.showWarningMessage(`Replace ${workspace.asRelativePath(file)}?`, { modal: true, detail }, 'Replace')) !== undefined;
}

/** A file has only its nearest configuration, so the baseline does not reach the folders that have their own. */
async function noteOnInnerConfigurations(folder: Uri): Promise<string> {
  const found = await workspace.findFiles(new RelativePattern(folder, `*/**/${configurationName}`), excludedFoldersGlob);
  const names = found.map((file) => workspace.asRelativePath(Uri.joinPath(file, '..'))).sort();
  return names.length === 0 ? '' : ` It hides nothing in folders with their own ${configurationName}: ${joinWithAnd(names)}.`;
}
