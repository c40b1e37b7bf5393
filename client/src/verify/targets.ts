/** Chooses the files that *Verify my fix* runs. A failure without a file gets one, if the user agrees. */
import { type ExtensionContext, type TestItem, Uri, ViewColumn, window, workspace } from 'vscode';
import { isLocalStateDrill } from '../../../core/lab/two-nodes';
import { isShownDrill, type ShownDrill } from '../../webview/drill/messages';
import type { ShownRace } from '../../webview/race/messages';
import { unsavedDrillFile } from '../drill/presenter';
import type { LabCli } from '../lab/cli';
import { agreesToVerify } from '../lab/consent';
import { labFileUri, saveLabFile } from '../lab/save';
import { childrenOf, isFileBacked, kindOf, projectOf, rootOf, withDescendants } from '../lab/tree';
import { exists } from '../workspace/folders';
import { chooseAmong } from '../workspace/projects';

export type FindTestItem = (id: string) => Promise<TestItem | undefined>;

/** Returns the test items to verify for a failure's page. Returns an empty list if the user declines, or after showing an error. */
export async function targetsOfPage(
  { context, cli, itemWith }: { readonly context: ExtensionContext; readonly cli: LabCli; readonly itemWith: FindTestItem },
  shown: ShownRace | ShownDrill,
): Promise<readonly TestItem[]> {
  const item = await itemWith(shown.item);
  if (item && kindOf(item) === 'twoNodes') return [item, ...filesOf(projectOf(item))];
  const written = [item, item?.parent].find((each) => each && isFileBacked(each));
  // The other drills of a drafted file check that the fix breaks nothing.
  if (written) return [isShownDrill(shown) && written.parent && isFileBacked(written.parent) ? written.parent : written];
  const { tool, name, file } = isShownDrill(shown)
    ? { tool: 'drill' as const, name: shown.picture.name, file: unsavedDrillFile(context, shown.item) }
    : { tool: 'race' as const, name: shown.scenario.name, file: shown.failure?.raceFile };
  if (!file) {
    void window.showErrorMessage(
      `“${name}” has no ${tool} file to verify. Run it again from the Testing view, or write one in test/netsplit.`,
    );
    return [];
  }
  const root = Uri.parse(shown.root, true);
  const uri = await labFileUri(root, file);
  const path = workspace.asRelativePath(uri);
  if (!(await exists(uri))) {
    const detail = `Netsplit verifies a fix by running the same file on the old code and on the new. It will write ${path}.`;
    if (!(await window.showInformationMessage(`Save this failure as a ${tool} file?`, { modal: true, detail }, 'Save and Verify')))
      return [];
    // The question comes first, so that *Cancel* leaves no file behind.
    if (!(await agreesToVerify(context, cli, tool === 'drill' && isLocalStateDrill(name) ? [tool, 'twoNodes'] : [tool], root))) return [];
    await saveLabFile(root, file, ViewColumn.One);
  }
  const saved = await itemWith(`file ${uri}`);
  if (!saved) void window.showErrorMessage(`${path} is not in the Testing view. Open its project’s folder to verify it.`);
  return saved ? [saved] : [];
}

const filesOf = (project: TestItem): readonly TestItem[] => childrenOf(project.children).filter(isFileBacked);

/** Whether the targets are about node-local state, so that the tests run on two nodes too. */
export const needsTwoNodes = (targets: readonly TestItem[]): boolean =>
  targets
    .flatMap(withDescendants)
    .some((item) => kindOf(item) === 'twoNodes' || (kindOf(item) === 'drill' && isLocalStateDrill(item.label)));

/** All race files and drill files of the chosen project. Without any, its tests on two nodes. */
export async function targetsInProject(projects: readonly TestItem[]): Promise<readonly TestItem[]> {
  const choices = projects.map((item) => ({
    label: item.label,
    root: rootOf(item),
    files: filesOf(item).length > 0 ? filesOf(item) : childrenOf(item.children).filter((child) => kindOf(child) === 'twoNodes'),
  }));
  const chosen = await chooseAmong(choices);
  if (choices.length === 0 || chosen?.files.length === 0)
    void window.showInformationMessage(
      'There are no race files or drill files in test/netsplit. Run a race or a drill that shows the bug, then choose “Verify my fix” on its page.',
    );
  return chosen?.files ?? [];
}
