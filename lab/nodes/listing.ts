/** Lists the files that the lab copies: everything except tool output and large git-ignored files or directories. */
import { type Dirent, existsSync, lstatSync, readdirSync, readFileSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { tryOrUndefined } from '../../core/text/attempt';
import { createMatcher, ignoreFileMatcher, type Matcher } from '../../core/text/globs';
import { isWithin, selfAndAncestors } from '../../host/paths';

export type Entry =
  | { readonly kind: 'directory' }
  /** `source` is the file to copy from, if not the entry's own path. `id` changes with the content, even if the size and mtime do not. */
  | { readonly kind: 'file'; readonly size: number; readonly mtimeMs: number; readonly source?: string; readonly id: string }
  /** `target` is absolute. */
  | { readonly kind: 'link'; readonly target: string };

export interface Listing {
  /** Keyed by absolute path, including all ancestors up to `/`. A directory precedes its contents. */
  readonly entries: ReadonlyMap<string, Entry>;
  /** The selected roots. With `followsLinks`, also the targets of symlinks that point outside them. */
  readonly roots: readonly string[];
  /** Paths omitted for their size: single files, and directories that are listed without their ignored contents. */
  readonly leftOut: readonly string[];
  /** The paths that git ignores, with all that is listed below them. */
  readonly ignored: ReadonlySet<string>;
}

export interface Selection {
  /** The files and directories to list, as absolute paths with symlinks resolved. */
  readonly roots: readonly string[];
  /** Whether to list a directory in full, even if it is ignored or large. */
  isWhole(directory: string): boolean;
  readonly skipped: readonly string[];
  /** Whether a symlink's target outside the roots is listed as another root. */
  readonly followsLinks: boolean;
  readonly signal: AbortSignal;
}

/** Ignored content above either limit is not copied, because every node would get a copy. */
export const copySizeLimits = { files: 1000, bytes: 20e6 } as const;

const toolOutputPattern = /^(?:_build|\.git|\.elixir_ls|\.expert|\.lexical|Mnesia\..*|netsplit-run-.*)$/;

interface IgnoreRules {
  readonly directory: string;
  readonly matches: Matcher;
}

/** Patterns that many users have in their global gitignore. */
const defaultIgnoreRules: IgnoreRules = {
  directory: '/',
  matches: createMatcher(['node_modules/', '.venv/', '.direnv/', '.devenv/', '.jj/']),
};

export async function listFiles(selection: Selection): Promise<Listing> {
  const entries = new Map<string, Entry>();
  const leftOut = new Set<string>();
  const ignored = new Set<string>();
  const roots = [...new Set(selection.roots)];

  async function addDirectory(directory: string, inherited: readonly IgnoreRules[] | 'whole'): Promise<void> {
    selection.signal.throwIfAborted();
    const all = await readdir(directory, { withFileTypes: true }).catch(fallbackIfUnreadable([]));
    const has = (name: string) => all.some((each) => each.name === name);
    const isWhole = inherited === 'whole' || selection.isWhole(directory);
    const rules = isWhole ? 'whole' : [...(has('.gitignore') ? readIgnoreRules(directory, '.gitignore') : []), ...inherited];
    // Skip `deps` directories: the one that the project uses is listed as its own root.
    const isOfTool = (child: Dirent) =>
      toolOutputPattern.test(child.name) || (child.name === 'deps' && child.isDirectory() && has('mix.exs'));
    const children = all.filter((child) => !selection.skipped.includes(path.join(directory, child.name)) && (isWhole || !isOfTool(child)));
    const optional: Dirent[] = [];
    for (const [index, child] of children.entries()) {
      await yieldPeriodically(index);
      const file = path.join(directory, child.name);
      if (rules !== 'whole' && isIgnored(file, child.isDirectory(), rules) && !selection.isWhole(file)) optional.push(child);
      if (optional.at(-1) === child || ignored.has(directory)) ignored.add(file);
    }
    const { dropped, named } = childrenToOmit(directory, optional);
    for (const file of named) leftOut.add(file);
    for (const [index, child] of children.entries()) {
      await yieldPeriodically(index);
      const file = path.join(directory, child.name);
      if (!dropped.has(child)) await add(file, rules);
      else if (child.isDirectory() && named.includes(file)) entries.set(file, { kind: 'directory' });
    }
  }

  async function add(file: string, rules: readonly IgnoreRules[] | 'whole'): Promise<void> {
    const stat = tryOrUndefined(() => lstatSync(file));
    if (stat?.isFile()) entries.set(file, { kind: 'file', size: stat.size, mtimeMs: stat.mtimeMs, id: `${stat.mtimeMs} ${stat.ctimeMs}` });
    else if (stat?.isSymbolicLink()) addLink(file);
    else if (stat?.isDirectory()) {
      entries.set(file, { kind: 'directory' });
      await addDirectory(file, rules);
    }
  }

  const linked: string[] = [];
  function addLink(file: string): void {
    const named = path.resolve(path.dirname(file), readlinkSync(file));
    const follows = selection.followsLinks && existsSync(file);
    const target = follows ? realpathSync.native(file) : named;
    entries.set(file, { kind: 'link', target });
    if (follows && !roots.some((root) => isWithin(root, target) || isWithin(target, root))) {
      roots.push(target);
      linked.push(target);
    }
  }

  for (const root of roots) {
    for (const directory of selfAndAncestors(root).slice(1).reverse()) entries.set(directory, { kind: 'directory' });
    // Git's ignore rules may not cover a root that was reached through a symlink, so treat it as ignored: omit it if it is large.
    const isHeavy = linked.includes(root) && !selection.isWhole(root) && isLarge(measureDiskUsage(root));
    if (isHeavy) leftOut.add(root);
    if (!isHeavy) await add(root, inheritedIgnoreRules(root));
    else if (statSync(root).isDirectory()) entries.set(root, { kind: 'directory' });
  }
  return { entries, roots, leftOut: [...leftOut], ignored };
}

/** Yields every 500 items, because another cluster's network relay may be waiting for this thread. */
const yieldPeriodically = (index: number): Promise<void> | undefined => (index % 500 === 499 ? setImmediate() : undefined);

/**
 * Returns a `catch` handler that gives `otherwise` for a missing or unreadable file, such as a container's volume. The application could
 * not read it either.
 */
export function fallbackIfUnreadable<T>(otherwise: T): (error: unknown) => T {
  return (error) => {
    if (['EACCES', 'EPERM', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '')) return otherwise;
    throw error;
  };
}

function readIgnoreRules(directory: string, file: string): readonly IgnoreRules[] {
  const text = tryOrUndefined(() => readFileSync(path.join(directory, file), 'utf8'));
  return text === undefined ? [] : [{ directory, matches: ignoreFileMatcher(text) }];
}

/** Returns the ignore rules that `root` inherits, innermost first. An ignore file that matches `root` itself is dropped. */
function inheritedIgnoreRules(root: string): readonly IgnoreRules[] {
  const directories = selfAndAncestors(root);
  const top = directories.findIndex((directory) => existsSync(path.join(directory, '.git')));
  const files = directories.slice(1, top + 1).flatMap((directory) => readIgnoreRules(directory, '.gitignore'));
  const all = [...files, ...readIgnoreRules(directories[top] ?? root, '.git/info/exclude'), defaultIgnoreRules];
  return all.filter((rules) => !isIgnored(root, true, [rules]));
}

function isIgnored(file: string, isDirectory: boolean, rules: readonly IgnoreRules[]): boolean {
  for (const { directory, matches } of rules) {
    const relative = file.slice(directory === '/' ? 1 : directory.length + 1);
    const verdict = relative === '' ? undefined : matches(isDirectory ? `${relative}/` : relative);
    if (verdict !== undefined) return verdict;
  }
  return false;
}

interface DiskUsage {
  files: number;
  bytes: number;
}

const isLarge = ({ files, bytes }: DiskUsage): boolean => files > copySizeLimits.files || bytes > copySizeLimits.bytes;

/** Adds the file count and size of `file` to `weight`, recursively. Stops early once a limit is exceeded. */
function measureDiskUsage(file: string, weight: DiskUsage = { files: 0, bytes: 0 }): DiskUsage {
  const stat = tryOrUndefined(() => lstatSync(file));
  weight.files++;
  weight.bytes += stat?.isFile() ? stat.size : 0;
  for (const name of (stat?.isDirectory() && tryOrUndefined(() => readdirSync(file))) || []) {
    if (isLarge(weight)) break;
    measureDiskUsage(path.join(file, name), weight);
  }
  return weight;
}

/**
 * Chooses which ignored children to omit: the individually large ones (`.venv` but not `.env`), or all if the small ones are large in total
 * (`uploads/*`).
 */
function childrenToOmit(directory: string, ignored: readonly Dirent[]): { dropped: ReadonlySet<Dirent>; named: readonly string[] } {
  const all = { dropped: new Set(ignored), named: [directory] };
  if (ignored.length > copySizeLimits.files) return all;
  const weighed = ignored.map((child) => ({ child, ...measureDiskUsage(path.join(directory, child.name)) }));
  const [heavy, light] = [weighed.filter(isLarge), weighed.filter((each) => !isLarge(each))];
  const sum = (key: keyof DiskUsage) => light.reduce((total, each) => total + each[key], 0);
  // Do not apply the total limit next to `mix.exs`: ignored files there are unrelated, and dropping them all would lose files such as
  // `.env`.
  if (isLarge({ files: sum('files'), bytes: sum('bytes') }) && !existsSync(path.join(directory, 'mix.exs'))) return all;
  return { dropped: new Set(heavy.map(({ child }) => child)), named: heavy.map(({ child }) => path.join(directory, child.name)) };
}
