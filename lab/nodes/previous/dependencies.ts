/**
 * Finds the dependencies whose `mix.lock` entries differ in the old version. The lab does not fetch them: it prints a command with which
 * the user fetches them into the cache.
 */
import { existsSync, readFileSync, statSync, utimesSync } from 'node:fs';
import path from 'node:path';
import { isWithin } from '../../../host/paths';
import { digest, entriesOf, remove } from '../directories';
import { listFiles } from '../listing';
import type { Overlay } from '../overlay';
import { resolveSymlinks } from '../paths';
import type { Project } from '../project';
import type { Run } from '../run';
import type { CommitExport } from './export';

export interface Dependencies extends Overlay {
  /** The cache directory for the old version's dependencies, passed to `mix deps.get` as `MIX_DEPS_PATH`. */
  readonly directory: string;
  /** The dependencies that cannot be reused from the user's build, each with a cache key that changes with its version. */
  readonly rebuilt: ReadonlyMap<string, string>;
}

const maxCachedLockfiles = 8;

function readLock(file: string): ReadonlyMap<string, string> {
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  return new Map([...text.matchAll(/^(?:%\{)?\s*"?(\w+)"?: (\{.*\})/gm)].map(([, name = '', entry = '']) => [name, entry]));
}

export async function dependenciesOf(run: Run, { root, dependencySources }: Project, exported: CommitExport): Promise<Dependencies> {
  const lock = path.join(root, 'mix.lock');
  const [former, present] = [readLock(exported.tree + lock), readLock(lock)];
  const differing = [...former].filter(([name, entry]) => present.get(name) !== entry);
  const directory = path.join(resolveSymlinks(run.cache), 'locked', digest(root, ...[...former].flat()));
  if (existsSync(directory)) touchAndEvictOldest(directory);

  const rebuilt = new Map(differing);
  // Rebuild dependents too: they may have inlined the macros and structs of a changed dependency.
  for (const [name] of rebuilt)
    for (const [other, entry] of former) if (entry.includes(`{:${name},`)) rebuilt.set(other, digest(...differing.flat()));

  const deps = resolveSymlinks(dependencySources[0] ?? path.join(root, 'deps'));
  const inDeps = (file: string) => (isWithin(directory, file) ? deps + file.slice(directory.length) : file);
  const roots = differing.map(([name]) => path.join(directory, name)).filter((each) => existsSync(each));
  const listing = await listFiles({ roots, isWhole: () => true, skipped: [], followsLinks: false, signal: run.signal });
  const entries = [...listing.entries]
    .filter(([source]) => isWithin(directory, source))
    .map(
      ([source, entry]) =>
        [inDeps(source), entry.kind === 'link' ? { ...entry, target: inDeps(entry.target) } : { ...entry, source }] as const,
    );
  return { directory, rebuilt, hidden: new Set(roots.map(inDeps)), entries: new Map(entries) };
}

function touchAndEvictOldest(used: string): void {
  utimesSync(used, new Date(), new Date());
  const timeOf = (directory: string) => statSync(directory, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const all = entriesOf(path.dirname(used)).map((name) => path.join(path.dirname(used), name));
  for (const directory of all.sort((a, b) => timeOf(b) - timeOf(a)).slice(maxCachedLockfiles)) remove(directory);
}
