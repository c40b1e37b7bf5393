/** Finds a work tree's submodules, nested repositories and sparse files. Paths are relative to its root. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { isFetchedOrBuilt } from '../../../core/analysis/sources/file-role';
import { type GitOptions, gitRecords } from './run-git';

export interface GitIndex {
  /** The submodules that are checked out. */
  readonly submodules: readonly string[];
  /** The files that a sparse checkout leaves out. */
  readonly sparse: ReadonlySet<string>;
}

export function readIndex(root: string, flag: string, options: GitOptions): GitIndex {
  const submodules: string[] = [];
  const sparse = new Set<string>();
  for (const record of gitRecords(root, flag, ['ls-files', '-z', '-t', '--stage'], options) ?? []) {
    // `H 100644 5f3c… 0\tlib/a.ex`
    const [tag, mode] = record.split(' ', 2);
    const file = record.slice(record.indexOf('\t') + 1);
    if (tag === 'S' && !existsSync(path.join(root, file))) sparse.add(file);
    else if (mode === '160000' && existsSync(path.join(root, file, '.git'))) submodules.push(file);
  }
  return { submodules, sparse };
}

/** Returns the nested worktrees and clones that are not submodules. `git ls-files --others` lists only these with a trailing `/`. */
export function untrackedRepositories(root: string, flag: string, options: GitOptions): readonly string[] {
  const untracked = gitRecords(root, flag, ['ls-files', '-z', '--others', '--exclude-per-directory=.gitignore'], options) ?? [];
  return untracked.flatMap((name) => (name.endsWith('/') && !isFetchedOrBuilt(name) ? name.slice(0, -1) : []));
}
