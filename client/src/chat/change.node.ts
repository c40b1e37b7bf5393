/** Asks git which change there is to review. The assistant reads the diff itself. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { FindChange } from './review-prompt';

type Git = (...args: string[]) => Promise<string>;

const mainBranches = [
  'refs/remotes/*/HEAD',
  ...['main', 'master', 'develop'].flatMap((name) => [`refs/heads/${name}`, `refs/remotes/*/${name}`]),
];

export const findChange: FindChange = async (cwd) => {
  const git: Git = async (...args) =>
    (await promisify(execFile)('git', ['--no-optional-locks', ...args], { cwd, maxBuffer: Number.POSITIVE_INFINITY })).stdout.trim();
  const untracked = await git('ls-files', '-z', '--others', '--exclude-standard');
  const hasCommit = await git('rev-parse', '--verify', 'HEAD').catch(() => '');
  const branch = hasCommit ? await findMergeBase(git) : undefined;
  const tracked = await (hasCommit ? git('diff', '-z', '--name-only', '--relative', branch?.base ?? 'HEAD', '--') : git('ls-files', '-z'));
  const files = new Set(`${tracked}${untracked}`.split('\0').filter(Boolean)).size;
  if (files === 0) return undefined;
  return branch ? { kind: 'branch', ...branch, files } : { kind: hasCommit ? 'uncommitted' : 'first-commit', files };
};

async function findMergeBase(git: Git): Promise<{ readonly base: string; readonly isMain: boolean } | undefined> {
  const current = await git('branch', '--show-current');
  const refs = (await git('for-each-ref', '--format=%(refname) %(symref)', ...mainBranches)).split(/\s+/).filter(Boolean);
  const remote = refs.filter((ref) => ref.startsWith('refs/remotes/'));
  // A push to another remote, such as one for staging, neither merges nor publishes a change.
  const central = remote.filter((ref) => /^refs\/remotes\/(?:origin|upstream)\//.test(ref));
  const pushed = central.length > 0 ? central : remote;
  const isMain = ['main', 'master'].includes(current) || pushed.some((ref) => ref.split('/').slice(3).join('/') === current);
  // The change of `main` is what has not been pushed: a local `develop` may lag far behind it.
  const local = isMain ? [] : refs.filter((ref) => !remote.includes(ref) && ref !== `refs/heads/${current}`);
  if (pushed.length + local.length === 0) return undefined;
  // Of several merge bases, git prints the nearest. It fails if there is none, as in a shallow clone.
  return git('merge-base', 'HEAD', ...pushed, ...local).then(
    (base) => ({ base, isMain }),
    () => undefined,
  );
}
