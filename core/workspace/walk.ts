/** Which files below a folder are the user's own: neither fetched nor built, nor left out by a `.gitignore`. */
import { isFetchedOrBuilt } from '../analysis/sources/file-role';
import { onceFor } from '../elixir/facts';
import { ignoreFileMatcher, type Matcher } from '../text/globs';
import type { Around } from './around';
import { type Entry, type FileSystem, textOf } from './files';
import { pathWithin, placeIn } from './places';

export interface WalkOptions {
  /** Whether a file is looked for. */
  wanted(file: string): boolean | Promise<boolean>;
  /** Whether a folder with these entries is looked into; absent: each one. */
  enter?(folder: string, entries: readonly Entry[]): boolean;
  /** The most files that are wanted; absent: all. */
  readonly limit?: number;
  isCancelled?(): boolean;
}

export interface Walk {
  /** In the order of their names, links last. */
  readonly files: readonly FoundFile[];
  /** Folders that the host would not let us look into. */
  readonly unreadable: readonly { readonly folder: string; readonly reason: string }[];
  /** There are no more files than the limit allows, and nobody cancelled it. */
  readonly complete: boolean;
  /** Whether a place below the folder is left out, also one that was not there yet. */
  leavesOut(place: string): boolean;
}

export interface FoundFile {
  /** As it was reached. */
  readonly file: string;
  /** With every link below the folder followed. */
  readonly real: string;
}

/** A `.gitignore`. */
interface IgnoreFile {
  readonly folder: string;
  readonly text: string;
  readonly matches: Matcher;
}

/** By folder. A matcher keeps its answers, and a run walks twice: for the files to lint, and for their project. */
const ignoreFilesOf = onceFor((_: FileSystem) => new Map<string, IgnoreFile>());

/** Links are followed where they lead to a place below `start` that is not walked already. */
export async function walk(files: FileSystem, around: Around, start: string, options: WalkOptions): Promise<Walk> {
  const { wanted, enter = () => true, limit = Number.POSITIVE_INFINITY, isCancelled = () => false } = options;
  const found: FoundFile[] = [];
  const unreadable: Walk['unreadable'][number][] = [];
  const links: { readonly place: string; readonly ignores: readonly IgnoreFile[] }[] = [];
  const refused: string[] = [];
  const seen = new Set<string>();
  let complete = true;

  const ignoreFileIn = async (folder: string): Promise<readonly IgnoreFile[]> => {
    const text = await textOf(files, placeIn(folder, '.gitignore'));
    if (text === undefined) return [];
    const known = ignoreFilesOf(files);
    if (known.get(folder)?.text !== text) known.set(folder, { folder, text, matches: ignoreFileMatcher(text, files.ignoresCase) });
    return [known.get(folder) as IgnoreFile];
  };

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
    if (folder !== start && !enter(folder, entries)) {
      refused.push(folder);
      return;
    }
    seen.add(real);
    const own = entries.some(({ name }) => name === '.gitignore') ? await ignoreFileIn(folder) : [];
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

  const above = (await Promise.all((await around(start)).slice(1).reverse().map(ignoreFileIn))).flat();
  // Somebody wants to see the folder, though it is left out itself.
  const outer = isIgnored(above, `${start}/`) ? [] : above;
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

/** Whether a place is left out; that of a folder ends with `/`. The innermost file that says something decides, as in git. */
function isIgnored(files: readonly IgnoreFile[], place: string): boolean {
  for (let i = files.length - 1; i >= 0; i--) {
    const file = files[i];
    const path = file && pathWithin(file.folder, place);
    const answer = path ? file.matches(path) : undefined;
    if (typeof answer === 'boolean') return answer;
  }
  return false;
}
