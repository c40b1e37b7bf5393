/** Lists the user's files below a folder, skipping dependencies, build output, nested git worktrees and anything in a `.gitignore`. */
import { isFetchedOrBuilt } from '../analysis/sources/file-role';
import { onceFor } from '../elixir/facts';
import { ignoreFileMatcher, type Matcher } from '../text/globs';
import type { AncestorLookup } from './ancestor-lookup';
import { type Entry, type FileSystem, textOf } from './files';
import { pathWithin, placeIn } from './places';

export interface WalkOptions {
  /** Whether to include a file. */
  wanted(file: string): boolean | Promise<boolean>;
  /** Whether to descend into a folder with these entries. Defaults to true. */
  enter?(folder: string, entries: readonly Entry[]): boolean;
  /** The maximum number of files. Unlimited by default. */
  readonly limit?: number;
  isCancelled?(): boolean;
}

export interface WalkResult {
  /** Sorted by name, with files reached through symlinks last. */
  readonly files: readonly FoundFile[];
  /** Folders that could not be listed. */
  readonly unreadable: readonly { readonly folder: string; readonly reason: string }[];
  /** False if the walk exceeded `limit` or was cancelled. */
  readonly complete: boolean;
  /** Whether a path, even a new one, is ignored by git or lies in a skipped folder. Does not apply `wanted`. */
  leavesOut(place: string): boolean;
}

export interface FoundFile {
  /** The path by which the file was reached, possibly through symlinks. */
  readonly file: string;
  /** The path with all symlinks below the start folder resolved. */
  readonly real: string;
}

/** A `.gitignore`. */
interface IgnoreFile {
  readonly folder: string;
  readonly text: string;
  readonly matches: Matcher;
}

/**
 * Caches `.gitignore` matchers by folder. They memoize their results, and a run walks twice: for the files to lint, and for their project.
 */
const ignoreFilesOf = onceFor((_: FileSystem) => new Map<string, IgnoreFile>());

/** Lists the wanted files below `start`. Follows a symlink only if its target is below `start` and has not been visited. */
export async function walk(files: FileSystem, around: AncestorLookup, start: string, options: WalkOptions): Promise<WalkResult> {
  const { wanted, enter = () => true, limit = Number.POSITIVE_INFINITY, isCancelled = () => false } = options;
  const found: FoundFile[] = [];
  const unreadable: WalkResult['unreadable'][number][] = [];
  const links: { readonly place: string; readonly ignores: readonly IgnoreFile[] }[] = [];
  const refused: string[] = [];
  const seen = new Set<string>();
  let complete = true;

  const add = async (file: string, real: string, ignores: readonly IgnoreFile[]): Promise<void> => {
    if (!(await wanted(file)) || isIgnored(ignores, file)) return;
    seen.add(real);
    if (found.length < limit) found.push({ file, real });
    else complete = false;
  };

  const visit = async (folder: string, real: string, outer: readonly IgnoreFile[]): Promise<void> => {
    if (isCancelled()) complete = false;
    if (!complete) return;
    const entries = await files.list(folder);
    if ('kind' in entries) {
      seen.add(real);
      unreadable.push({ folder, reason: entries.reason });
      return;
    }
    if (folder !== start && ((await isWorktree(files, folder, entries)) || !enter(folder, entries))) {
      refused.push(folder);
      return;
    }
    seen.add(real);
    const own = entries.some(({ name }) => name === '.gitignore') ? await ignoreFileIn(files, folder) : [];
    all.push(...own);
    const ignores = [...outer, ...own];
    for (const { name, kind } of [...entries].sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const place = placeIn(folder, name);
      if (kind === 'link') links.push({ place, ignores });
      else if (kind === 'directory') {
        if (!isFetchedOrBuilt(name) && !isIgnored(ignores, `${place}/`)) await visit(place, placeIn(real, name), ignores);
      } else if (kind === 'file') await add(place, placeIn(real, name), ignores);
    }
  };

  const follow = async (link: string, ignores: readonly IgnoreFile[]): Promise<void> => {
    const [root, target] = [await files.stat(start), await files.stat(link)];
    const path = root && target && pathWithin(root.real, target.real);
    if (path === undefined || isFetchedOrBuilt(path) || seen.has(placeIn(start, path))) return;
    if (target?.kind === 'file') await add(link, placeIn(start, path), ignores);
    else if (target?.kind === 'directory' && !isIgnored(ignores, `${link}/`)) await visit(link, placeIn(start, path), ignores);
  };

  const outer = await ignoreFilesAbove(files, around, start);
  const all: IgnoreFile[] = [...outer];
  await visit(start, start, outer);
  for (let link = links.shift(); link; link = links.shift()) await follow(link.place, link.ignores);
  return {
    files: found,
    unreadable,
    complete,
    leavesOut: (place) =>
      isFetchedOrBuilt(pathWithin(start, place) ?? '') ||
      refused.some((folder) => pathWithin(folder, place) !== undefined) ||
      isIgnored(all, place),
  };
}

/** Whether git ignores the file at `path` below `start`, or a folder on the way to it. The file need not exist. */
export async function isIgnoredBelow(files: FileSystem, around: AncestorLookup, start: string, path: string): Promise<boolean> {
  const ignores = [...(await ignoreFilesAbove(files, around, start))];
  const names = path.split('/');
  let place = start;
  for (const [at, name] of names.entries()) {
    ignores.push(...(await ignoreFileIn(files, place)));
    place = placeIn(place, name);
    if (isIgnored(ignores, at < names.length - 1 ? `${place}/` : place)) return true;
  }
  return false;
}

async function ignoreFileIn(files: FileSystem, folder: string): Promise<readonly IgnoreFile[]> {
  const text = await textOf(files, placeIn(folder, '.gitignore'));
  if (text === undefined) return [];
  const known = ignoreFilesOf(files);
  if (known.get(folder)?.text !== text) known.set(folder, { folder, text, matches: ignoreFileMatcher(text, files.ignoresCase) });
  return [known.get(folder) as IgnoreFile];
}

/** Returns the `.gitignore` files above `start`, outermost first. If they ignore `start`, it was requested explicitly, so none applies. */
async function ignoreFilesAbove(files: FileSystem, around: AncestorLookup, start: string): Promise<readonly IgnoreFile[]> {
  const folders = (await around(start)).slice(1).reverse();
  const above = (await Promise.all(folders.map((folder) => ignoreFileIn(files, folder)))).flat();
  return isIgnored(above, `${start}/`) ? [] : above;
}

/** Whether the folder is a linked git worktree. A submodule has a `.git` file too, which points into `.git/modules`. */
async function isWorktree(files: FileSystem, folder: string, entries: readonly Entry[]): Promise<boolean> {
  if (!entries.some(({ name, kind }) => name === '.git' && kind === 'file')) return false;
  const link = ((await textOf(files, placeIn(folder, '.git'))) ?? '').trim().replaceAll('\\', '/');
  return /^gitdir: .*\/worktrees\/[^/]+$/.test(link) && !/\.git\/(?:worktrees\/[^/]+\/)?modules\//.test(link);
}

/** Whether git ignores the place; a folder must end with `/`. The innermost `.gitignore` with a matching pattern decides. */
function isIgnored(files: readonly IgnoreFile[], place: string): boolean {
  for (let i = files.length - 1; i >= 0; i--) {
    const file = files[i];
    const path = file && pathWithin(file.folder, place);
    const answer = path ? file.matches(path) : undefined;
    if (typeof answer === 'boolean') return answer;
  }
  return false;
}
