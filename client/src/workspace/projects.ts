/** Finds the workspace's Mix projects, and the one that a command is for: the active file's, else the only one, else the user's choice. */
import { FileType, type QuickPickItem, RelativePattern, Uri, window, workspace } from 'vscode';
import { isFetchedOrBuilt } from '../../../core/analysis/sources/file-role';
import type { ScriptOutline } from '../../../core/workspace/protocol';
import { chooseFolder, mixFolderAbove, pathWithin } from './folders';
import { outlineAt } from './scripts';

export interface Manifest {
  readonly root: Uri;
  readonly outline: ScriptOutline | undefined;
}

export const excludedFoldersGlob = '**/{deps,_build,node_modules,.*}/**';

/** How many levels below an open folder a `mix.exs` is looked for in a virtual workspace, which may have no file search. */
const virtualSearchDepth = 2;

export const mixFileIn = (root: Uri): Uri => Uri.joinPath(root, 'mix.exs');

export const labelOf = (root: Uri): string => workspace.asRelativePath(mixFileIn(root), true).replace(/\/mix\.exs$/, '');

export const readManifest = async (file: Uri): Promise<Manifest> => ({ root: Uri.joinPath(file, '..'), outline: await outlineAt(file) });

export function isUmbrellaChildOf({ root }: Pick<Manifest, 'root'>, outer: Manifest): boolean {
  // A `mix.exs` that is not read is taken to follow the convention.
  const apps = outer.outline ? outer.outline.appsPath : 'apps';
  return apps !== undefined && Uri.joinPath(outer.root, apps, 'mix.exs').path === Uri.joinPath(root, '../mix.exs').path;
}

const isChildOrFixtureOf = (inner: Manifest, outer: Manifest): boolean =>
  isUmbrellaChildOf(inner, outer) || /(?:^|\/)(?:test|priv)\//.test(pathWithin(outer.root, inner.root) ?? '');

/** Leaves out umbrella children, and fixtures or templates inside another project. */
export const topLevelOf = (all: readonly Manifest[]): readonly Manifest[] =>
  all.filter((one) => !all.some((outer) => isChildOrFixtureOf(one, outer)));

/** The folders of the workspace's projects. An open folder without any counts as the project around it. */
export async function workspaceProjects(): Promise<readonly Uri[]> {
  const found = await Promise.all(
    (workspace.workspaceFolders ?? []).map(async ({ uri }) => {
      const below = await (uri.scheme === 'file'
        ? workspace.findFiles(new RelativePattern(uri, '**/mix.exs'), excludedFoldersGlob)
        : mixFilesIn(uri, virtualSearchDepth));
      const around = below.length === 0 && (await projectAround(uri));
      return around ? [mixFileIn(around)] : below;
    }),
  );
  const files = [...new Map(found.flat().map((file) => [`${file}`, file])).values()];
  return topLevelOf(await Promise.all(files.map(readManifest))).map(({ root }) => root);
}

async function mixFilesIn(folder: Uri, levels: number): Promise<readonly Uri[]> {
  const entries = await workspace.fs.readDirectory(folder).then(undefined, (): [string, FileType][] => []);
  if (entries.some(([name]) => name === 'mix.exs')) return [mixFileIn(folder)];
  if (levels === 0) return [];
  const below = entries.filter(([name, type]) => type === FileType.Directory && !name.startsWith('.') && !isFetchedOrBuilt(name));
  return (await Promise.all(below.map(([name]) => mixFilesIn(Uri.joinPath(folder, name), levels - 1)))).flat();
}

/** A place that cannot be read, such as an untitled document, is in no project. */
const projectAround = (place: Uri): Promise<Uri | undefined> => mixFolderAbove(place).catch(() => undefined);

/** The active file, if it tells which project is meant. A dependency does not, nor does a log outside the open folders. */
function activeFile(): Uri | undefined {
  const document = window.activeTextEditor?.document;
  if (!document || document.isUntitled || isFetchedOrBuilt(workspace.asRelativePath(document.uri, false))) return undefined;
  const { uri, languageId } = document;
  return workspace.getWorkspaceFolder(uri) || (uri.scheme === 'file' && languageId === 'elixir') ? uri : undefined;
}

/** An application counts as its umbrella, unless only the application is open. */
async function activeProject(): Promise<Uri | undefined> {
  const file = activeFile();
  const root = file && (await projectAround(file));
  const outer = root && (await projectAround(root));
  const isUmbrella = outer && workspace.getWorkspaceFolder(outer) && isUmbrellaChildOf({ root }, await readManifest(mixFileIn(outer)));
  return isUmbrella ? outer : root;
}

/** Returns the folder of the project that a command is for. Undefined if there is no project. */
export async function chooseProject(): Promise<Uri | 'cancelled' | undefined> {
  const active = await activeProject();
  if (active) return active;
  const all = (await workspaceProjects()).map((root) => ({ label: labelOf(root), root }));
  return all.length === 0 ? undefined : ((await chooseAmong(all))?.root ?? 'cancelled');
}

/** Like `chooseProject`, for a command that also works without a project: see `chooseFolder`. Undefined if the user cancels. */
export async function chooseProjectOrFolder(placeHolder: string, why: string): Promise<Uri | undefined> {
  const root = await chooseProject();
  return root === 'cancelled' ? undefined : (root ?? (await chooseFolder(placeHolder, why))?.uri);
}

/** Like `chooseProject`, for a command that can use only these projects. `file` takes the place of the active file. */
export async function chooseAmong<Project extends QuickPickItem & { readonly root: Uri }>(
  projects: readonly Project[],
  file = activeFile(),
): Promise<Project | undefined> {
  const around = projects.filter(({ root }) => file && pathWithin(root, file) !== undefined);
  const [innermost] = around.sort((a, b) => b.root.path.length - a.root.path.length);
  if (innermost || projects.length <= 1) return innermost ?? projects[0];
  const sorted = [...projects].sort((a, b) => a.label.localeCompare(b.label));
  return window.showQuickPick(sorted, { placeHolder: 'Which project?', ignoreFocusOut: true });
}

/** The workspace's project, if it has exactly one. For work that no command has started, and that must not ask. */
export async function onlyProject(): Promise<Uri | undefined> {
  const [only, another] = await workspaceProjects();
  return another ? undefined : only;
}
