/**
 * Shows a file written by `netsplit drill --history` in the drill panel. `--render` runs no project code, so it needs no workspace trust.
 */

import { ProgressLocation, Uri, window, workspace } from 'vscode';
import type { ResultView } from '../../../core/picture/view';
import type { ShownDrill } from '../../webview/drill/messages';
import type { LabCli } from '../lab/cli';
import type { Presenter } from '../lab/presenter';
import { declarationItemId } from '../lab/tree';
import { pathWithin } from '../workspace/folders';

export const openHistoryCommand = 'netsplit.openDrillHistory';

/** `projects` are the folders of the workspace's Mix projects. Without a file as the argument, the user picks one. */
export async function openHistory(
  cli: LabCli,
  presenter: Presenter<ShownDrill>,
  projects: readonly Uri[],
  argument: unknown,
): Promise<void> {
  const file = argument instanceof Uri ? argument : await pickFile();
  if (!file) return;
  if (file.scheme !== 'file') return void window.showErrorMessage('A drill history must be a file on a disk. Save it first.');
  const root = await rootFor(file, projects);
  if (!root) return;
  const drills = await render(cli, file, root);
  if (typeof drills === 'string') return void window.showErrorMessage(`The history cannot be shown: ${drills}`);
  const choices = drills.map((drill) => {
    const item = drill.path === undefined ? '' : declarationItemId('drill', Uri.joinPath(root, drill.path), drill.name);
    const age = item && { outdated: 'It is a saved history, and the code may have changed since.' };
    const shown = presenter.pageOf({ root: root.toString(), item, ...age }, drill);
    return { ...presenter.choiceOf(shown), shown };
  });
  const chosen = choices.length === 1 ? choices[0] : await window.showQuickPick(choices, { placeHolder: 'Show which drill?' });
  if (chosen) presenter.show(chosen.shown);
}

async function pickFile(): Promise<Uri | undefined> {
  const defaultUri = workspace.workspaceFolders?.[0]?.uri;
  return (await window.showOpenDialog({ title: 'Open the history of a drill', ...(defaultUri && { defaultUri }) }))?.[0];
}

/**
 * Returns the project against which the history's paths are resolved. May ask the user, since a history from CI is often outside any
 * project.
 */
async function rootFor(file: Uri, projects: readonly Uri[]): Promise<Uri | undefined> {
  const [around] = projects.filter((root) => pathWithin(root, file) !== undefined).sort((a, b) => b.path.length - a.path.length);
  if (around || projects.length <= 1) return around ?? projects[0] ?? Uri.joinPath(file, '..');
  const choices = projects.map((root) => ({ label: workspace.asRelativePath(root, true), root }));
  return (await window.showQuickPick(choices, { placeHolder: 'Which project is this history from?' }))?.root;
}

/** Runs `netsplit drill --render` on the file. Returns its drills, or an error message. */
function render(cli: LabCli, file: Uri, root: Uri): Thenable<readonly ResultView[] | string> {
  return window.withProgress({ location: ProgressLocation.Window, title: 'Reading the history' }, async (_, token) => {
    let result: readonly ResultView[] | string = 'it has no drill.';
    await cli.run(
      { tool: 'drill', cwd: root.fsPath, args: ['--render', file.fsPath], env: {} },
      (event) => {
        if (event.type === 'error') result = event.message;
        else if (event.type === 'report' && event.view.results?.length) result = event.view.results;
      },
      token,
    );
    return result;
  });
}
