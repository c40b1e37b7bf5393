/** Asks git which change there is to review. The assistant reads the diff itself. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { FindChange } from './review-prompt';

const mainBranches = [
  'refs/remotes/*/HEAD',
  ...['main', 'master', 'develop'].flatMap((name) => [`refs/heads/${name}`, `refs/remotes/*/${name}`]),
];

export const findChange: FindChange = async (cwd) => {
  const git = async (...args: string[]): Promise<string> =>
    (await promisify(execFile)('git', ['--no-optional-locks', ...args], { cwd, maxBuffer: Number.POSITIVE_INFINITY })).stdout.trim();
  if (await git('status', '--porcelain', '--untracked-files=normal', '--', '.')) return { kind: 'uncommitted' };
  // The current branch starts with `*`. The change of `main` is what has not been pushed: a local `develop` may lag far behind it.
  const refs = await git('for-each-ref', '--format=%(HEAD)%(refname)', ...mainBranches);
  const isOnMain = /^\*refs\/heads\/(?:main|master)$/m.test(refs);
  const others = refs.split(/\s+/).filter((ref) => ref.startsWith(isOnMain ? 'refs/remotes/' : 'refs/'));
  // Of several merge bases, git prints the nearest. It fails if there is none, as in a shallow clone.
  const base = others.length > 0 && (await git('merge-base', 'HEAD', ...others).catch(() => ''));
  return base && (await git('diff', '--name-only', base, 'HEAD', '--', '.')) ? { kind: 'branch', base } : undefined;
};
