/** What the client watches, and which of its events stand for a whole folder. */
import { FileChangeType, type FileEvent, type FileSystemWatcher, WatchKind } from 'vscode-languageserver';
import { URI } from 'vscode-uri';
import { isFetchedOrBuilt } from '../../../core/analysis/sources/file-role';
import { innermostFolderOf } from '../../../core/workspace/ancestor-lookup';
import { configurationName } from '../../../core/workspace/configurations';
import type { FileSystem } from '../../../core/workspace/files';
import { folderOf, pathWithin } from '../../../core/workspace/places';
import type { Workspace } from '../../../core/workspace/workspace';
import { normalizedPathOf } from '../protocol/uris';

/** Globs of the files that can affect findings even when they are not open. */
const watchedGlobs = [
  `**/${configurationName}`,
  '**/*.{ex,exs,livemd}',
  '**/*.{heex,leex,eex}',
  '**/mix.lock',
  '**/.gitignore',
  '**/.tool-versions',
  '**/rel/**',
  '**/{vm.args,env.sh}*',
  '**/*.{toml,TOML}',
  '**/*{Dockerfile,dockerfile,DockerFile,DOCKERFILE,Containerfile,containerfile}*',
  '**/*.{yml,yaml,YML,YAML,Yml,Yaml}',
  '**/*.{sh,tpl,json,env,tf,tfvars,hcl,nomad,service,jsonnet}',
  '**/{.env*,Procfile}',
];

/** Changes with the branch. Watchers can miss files during a checkout. */
const gitHead = '/.git/HEAD';

export const watchers: FileSystemWatcher[] = [
  // A folder that is moved or deleted has one event, and none for its files. No glob matches only folders.
  { globPattern: '**/*', kind: WatchKind.Create | WatchKind.Delete },
  ...[...watchedGlobs, `**${gitHead}`].map((globPattern) => ({ globPattern, kind: WatchKind.Change })),
];

interface Context {
  readonly files: FileSystem;
  readonly workspace: Workspace;
  /** The folders that are open. */
  readonly folders: readonly string[];
  /** The files that have been read. A deleted path was a folder if it had one of them. */
  knownFiles(): readonly string[];
}

const contains = (folder: string, place: string): boolean => pathWithin(folder, place) !== undefined;

/** Returns the folders with the user's code that were added, deleted or checked out. */
export async function changedFolders(events: readonly FileEvent[], context: Context): Promise<readonly string[]> {
  const changed: string[] = [];
  let known: ReadonlySet<string> | undefined;
  for (const { uri, type } of events) {
    const path = normalizedPathOf(URI.parse(uri));
    const isCheckout = path.endsWith(gitHead);
    const place = isCheckout ? path.slice(0, -gitHead.length) : path;
    const top = innermostFolderOf(context.folders, place);
    if (top === undefined || isFetchedOrBuilt(pathWithin(top, place) ?? '') || changed.some((each) => contains(each, place))) continue;
    if (type === FileChangeType.Deleted) known ??= ancestorsOf(context.knownFiles());
    if (isCheckout || known?.has(place) || (type === FileChangeType.Created && (await hasCode(place, top, context)))) changed.push(place);
  }
  return changed;
}

/** Whether `place` is a folder with a file to lint. Walks down from `top`, so that an ignored folder has none. */
async function hasCode(place: string, top: string, { files, workspace }: Context): Promise<boolean> {
  if ((await files.stat(place))?.kind !== 'directory') return false;
  const found = await workspace.filesBelow(top, { enter: (folder) => contains(folder, place) || contains(place, folder) });
  return found.files.some(({ file }) => contains(place, file));
}

function ancestorsOf(files: readonly string[]): ReadonlySet<string> {
  const folders = new Set<string>();
  for (const file of files) {
    for (let folder = folderOf(file); folder !== undefined && !folders.has(folder); folder = folderOf(folder)) folders.add(folder);
  }
  return folders;
}
