// Asks git what has changed, for `--since=REF`.
import { execFileSync, spawnSync } from 'node:child_process';

/** Returns the id of the commit that `ref` names, or undefined if there is none. */
export function commitOf(ref: string, cwd: string): string | undefined {
  const args = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${ref}^{commit}`];
  const { status, stdout } = spawnSync('git', args, { cwd, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

/** Returns the files that differ from `ref`, including deleted and untracked ones. `cwd` is the root of the repository. */
export function changedSince(ref: string, cwd: string): readonly string[] {
  const git = (...args: string[]) => execFileSync('git', args, { cwd, encoding: 'utf8', maxBuffer: Infinity }).split('\0').filter(Boolean);
  return [...git('diff', '-z', '--name-only', '--no-renames', ref, '--'), ...git('ls-files', '-z', '--others', '--exclude-standard')];
}
