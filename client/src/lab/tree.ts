/**
 * Maintains the Testing view's tree: Mix projects, their race and drill files with the declarations in them, and the built-in items. Hides
 * built-in items that probably cannot run.
 */
import { Disposable, Range, type TestController, type TestItem, type TestItemCollection, Uri, workspace } from 'vscode';
import { type BaseLanguageClient, State } from 'vscode-languageclient';
import { isFetchedOrBuilt } from '../../../core/analysis/sources/file-role';
import { type DrillsInFile, drillsInFile, type RacesInFile, racesInFile } from '../../../core/workspace/protocol';
import { exists, pathWithin } from '../workspace/folders';
import { excludedFoldersGlob } from '../workspace/projects';
import type { LabCli, Scenario } from './cli';
import { isManifestOrConfig, type MixProject, projectsAmong } from './projects';
import { textAt } from './save';
import { type BuiltInItem, builtInItems, type ToolName, toolNames } from './tools';

/** A `scenario` item is created by a run. It is one pair of a race's `calls`, or was recorded from the tests. */
export type TestItemKind = 'project' | 'file' | ToolName | BuiltInItem['kind'] | 'scenario';

export const kindOf = ({ id }: Pick<TestItem, 'id'>): TestItemKind => id.slice(0, id.indexOf(' ')) as TestItemKind;

/** Whether the item is a race or drill file, or a declaration in one. */
export const isFileBacked = (item: TestItem): boolean => ['file', ...toolNames].includes(kindOf(item));

export const isBuiltInDrill = (item: TestItem): boolean => ['twoNodes', 'application', 'explore', 'deploy'].includes(kindOf(item));

/** Returns the tool that runs the item. Not meaningful for a project item. */
export const toolOf = (item: TestItem): ToolName => (isBuiltInDrill(item) || item.uri?.path.endsWith('.drill.exs') ? 'drill' : 'race');

export const childrenOf = (items: TestItemCollection): readonly TestItem[] => [...items].map(([, item]) => item);

export const withDescendants = (item: TestItem): readonly TestItem[] => [item, ...childrenOf(item.children).flatMap(withDescendants)];

export const projectOf = (item: TestItem): TestItem => (item.parent ? projectOf(item.parent) : item);

export const rootOf = (item: TestItem): Uri => Uri.parse(projectOf(item).id.slice('project '.length), true);

/** The id of a race or a drill in a file. */
export const declarationItemId = (tool: ToolName, file: Uri, name: string): string => `${tool} ${file} ${JSON.stringify(name)}`;

export const builtInItemId = (kind: BuiltInItem['kind'], root: Uri | string): string => `${kind} ${root}`;

export const isLabFile = ({ path }: Uri): boolean => /\/test\/netsplit(?:\/[^/.][^/]*)+\.(?:race|drill)\.exs$/.test(path);
const isWatched = (uri: Uri): boolean =>
  uri.scheme === 'file' && (isLabFile(uri) || isManifestOrConfig(uri)) && !isFetchedOrBuilt(workspace.asRelativePath(uri, false));

const marksByStatus: Readonly<Record<string, string>> = { survived: ' (survived, nothing checked)', info: ' (a failure of severity info)' };

/**
 * Adds or removes the suffix of a status, since the Testing view has no state between passed and skipped. It goes in the label because a
 * screen reader would read a description instead of the label.
 */
export function markStatus(item: TestItem, status: string): void {
  const former = Object.values(marksByStatus).find((mark) => item.label.endsWith(mark));
  item.label = (former ? item.label.slice(0, -former.length) : item.label) + (marksByStatus[status] ?? '');
}

export interface TestTree extends Disposable {
  /** Resolves when the items show every change that was made before the call. */
  settled(): Promise<void>;
  /** Returns all Mix projects, including those that have no item because nothing can run in them. */
  mixProjects(): readonly MixProject[];
  /** Lists a built-in item despite its obstacle, because the user asked to run it. */
  offer(id: string): Promise<void>;
  scenarioItem(parent: TestItem, scenario: Scenario): TestItem;
}

/** Creates the tree and keeps it in sync with the workspace. `onChange` is called after each update, which may have removed items. */
export function createTree(controller: TestController, client: BaseLanguageClient, cli: LabCli, onChange: () => void): TestTree {
  let queue = Promise.resolve();
  const waiting = new Set<string>();
  const requested = new Set<string>();
  let mixProjects: readonly MixProject[] = [];

  /** Queues an update, unless one with the same key is already waiting. Updates run one at a time. */
  function schedule(key: string, update: () => Promise<void>): Promise<void> {
    if (waiting.has(key)) return queue;
    waiting.add(key);
    queue = queue
      .then(() => waiting.delete(key))
      .then(update)
      .then(onChange, (error: unknown) => client.error('Finding races and drills failed.', error));
    return queue;
  }

  /** Gets or creates an item. Reusing an existing one preserves its results and children. */
  function ensure(items: TestItemCollection, id: string, label: string, uri?: Uri): TestItem {
    const known = items.get(id);
    if (known && known.uri?.toString() === uri?.toString()) return known;
    const item = controller.createTestItem(id, label, uri);
    items.add(item);
    return item;
  }

  function keepOnly(items: TestItemCollection, kept: readonly TestItem[]): void {
    const ids = new Set(kept.map(({ id }) => id));
    for (const { id } of childrenOf(items)) if (!ids.has(id)) items.delete(id);
  }

  async function readFile(file: TestItem, uri: Uri): Promise<void> {
    const text = workspace.textDocuments.find((document) => document.uri.toString() === uri.toString())?.getText() ?? (await textAt(uri));
    if (text === undefined || !client.isRunning()) return;
    const tool = toolOf(file);
    const found = await client.sendRequest<RacesInFile | DrillsInFile>(tool === 'race' ? racesInFile : drillsInFile, { text });
    const { isBroken } = found;
    const items = ('races' in found ? found.races : found.drills).map(({ name, line, endLine }) => {
      const item = ensure(file.children, declarationItemId(tool, uri, name), name, uri);
      item.range = new Range(line, 0, endLine, 0);
      return item;
    });
    file.error = isBroken ? 'This file has a syntax error.' : undefined;
    if (!isBroken) keepOnly(file.children, items);
  }

  async function scan(): Promise<void> {
    const patterns = '{**/mix.exs,**/config/**/*.exs,**/test/netsplit/**/*.race.exs,**/test/netsplit/**/*.drill.exs}';
    const files = (await workspace.findFiles(patterns, excludedFoldersGlob)).filter(isWatched);
    mixProjects = await projectsAmong(files);
    const projects: TestItem[] = [];
    for (const { root, label, obstacles } of workspace.isTrusted && !cli.isOnWindows ? mixProjects : []) {
      const offered = builtInItems.filter(({ kind }) => !obstacles[kind] || requested.has(builtInItemId(kind, root)));
      const written = files.filter(isLabFile).flatMap((uri) => {
        // Match `test/netsplit` in the project root or in an umbrella child.
        const [, folder, child, name] = /^([^/]+\/([^/]+)\/)??test\/netsplit\/(.+)$/.exec(pathWithin(root, uri) ?? '') ?? [];
        const isOfOther = folder && mixProjects.some((other) => other.root.path === Uri.joinPath(root, folder.slice(0, -1)).path);
        if (name === undefined || isOfOther) return [];
        return { uri, name: child ? `${child}: ${name}` : name };
      });
      if (offered.length + written.length === 0) continue;
      const project = ensure(controller.items, `project ${root}`, label);
      // Use the label, not a description, which a screen reader would read instead of the label.
      project.label = label;
      const kept = offered.map((unwritten) => {
        const item = ensure(project.children, builtInItemId(unwritten.kind, root), unwritten.label);
        item.sortText = `1 ${builtInItems.indexOf(unwritten)}`;
        return item;
      });
      for (const { uri, name } of written) {
        const file = ensure(project.children, `file ${uri}`, name, uri);
        file.sortText = `0 ${file.label}`;
        kept.push(file);
        await readFile(file, uri);
      }
      keepOnly(project.children, kept);
      projects.push(project);
    }
    keepOnly(controller.items, projects);
  }

  const fileItem = (uri: Uri) => childrenOf(controller.items).flatMap(({ children }) => children.get(`file ${uri}`) ?? [])[0];
  const rescan = () => schedule('scan', scan);

  function changed(uri: Uri): void {
    const file = isLabFile(uri) ? fileItem(uri) : undefined;
    if (file) void schedule(file.id, () => readFile(file, uri));
  }

  /** Rescans if a created or deleted path may affect the tree. A folder produces one event, and none for the files in it. */
  async function moved(uri: Uri): Promise<void> {
    if (isFetchedOrBuilt(workspace.asRelativePath(uri, false).replace(/\.git$/, ''))) return;
    const mayMatter = /(?:_test\.exs|\/(?:\.git|(?:test|config)(?:\/[^.]+)?|apps(?:\/[^/]+)?))$/.test(
      `/${workspace.asRelativePath(uri, false)}`,
    );
    const heldProject = () => mixProjects.some(({ root }) => pathWithin(uri, Uri.joinPath(root, 'mix.exs')) !== undefined);
    const isProject = async () => /\/[^/.]+$/.test(uri.path) && exists(Uri.joinPath(uri, 'mix.exs')).catch(() => false);
    if (isWatched(uri) || mayMatter || heldProject() || (await isProject())) await rescan();
  }

  controller.refreshHandler = rescan;
  const watcher = workspace.createFileSystemWatcher('**');
  const listeners = Disposable.from(
    watcher,
    watcher.onDidCreate(moved),
    watcher.onDidDelete(moved),
    watcher.onDidChange((uri) => (isWatched(uri) && !isLabFile(uri) ? rescan() : changed(uri))),
    workspace.onDidGrantWorkspaceTrust(rescan),
    workspace.onDidChangeTextDocument(({ document }) => changed(document.uri)),
    workspace.onDidCloseTextDocument(({ uri }) => changed(uri)),
    workspace.onDidChangeWorkspaceFolders(rescan),
    client.onDidChangeState(({ newState }) => newState === State.Running && rescan()),
  );
  void rescan();

  return {
    dispose: () => listeners.dispose(),
    settled: rescan,
    mixProjects: () => mixProjects,
    offer(id) {
      requested.add(id);
      return rescan();
    },
    scenarioItem(parent, { id, name, path, line }) {
      const uri = path === undefined ? undefined : Uri.joinPath(rootOf(parent), path);
      const label = kindOf(parent) === 'race' && name.startsWith(`${parent.label}: `) ? name.slice(parent.label.length + 2) : name;
      const item = ensure(parent.children, `scenario ${rootOf(parent)} ${JSON.stringify(id)}`, label, uri);
      if (line !== undefined && kindOf(parent) === 'tests') item.range = new Range(line - 1, 0, line - 1, 0);
      return item;
    },
  };
}
