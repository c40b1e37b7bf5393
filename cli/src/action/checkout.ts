/** Fetches missing history into the job's clone, which is usually shallow and may have no credentials. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { Failure } from '../failure';
import { readMergeBaseSnapshot } from '../git/files-at-commit';
import { gitStdout, runGit } from '../git/run-git';
import { actionInput, requireEnv } from './runner';

/** Thrown when the clone cannot be compared with a base. `remedy` is advice on how to check out instead. */
export class CheckoutFailure extends Failure {
  constructor(
    message: string,
    readonly remedy: string,
  ) {
    super(message);
  }
}

const gitErrorLabel = 'the checkout';

const gitOutput = (directory: string, ...args: readonly string[]) => gitStdout(directory, gitErrorLabel, args)?.toString().trim();

const commitOf = (directory: string, reference: string) =>
  gitOutput(directory, 'rev-parse', '--verify', '--quiet', '--end-of-options', `${reference}^{commit}`);

/** Reads the parents from the raw commit object, because git hides them at the boundary of a shallow clone. */
export function parentsOfHead(directory: string): readonly string[] {
  const [header = ''] = gitOutput(directory, 'cat-file', 'commit', 'HEAD')?.split('\n\n') ?? [];
  return header.match(/(?<=^parent )\w+$/gm) ?? [];
}

/** Throws a `Failure` unless git is installed and can read the clone. */
export function requireCheckout(directory: string): void {
  const install = 'Install git before actions/checkout runs';
  if (spawnSync('git', ['--version']).error) throw new CheckoutFailure('git is not installed.', install);
  const { output, message } = runGit(directory, gitErrorLabel, ['rev-parse', '--verify', 'HEAD']);
  if (output) return;
  // Without git, actions/checkout downloads an archive.
  if (message.includes('not a git repository')) throw new CheckoutFailure('the folder is not in a git repository.', install);
  throw new Failure(`git cannot read the repository (${message}).`);
}

/** Returns the merge base of `reference` and HEAD, fetching history as needed. Throws a `Failure` if there is none. */
export function fetchMergeBase(directory: string, reference: string): string {
  const head = commitOf(directory, 'HEAD') ?? 'HEAD';
  const baseWith = (other: string) => {
    const commit = commitOf(directory, other);
    return commit && gitOutput(directory, 'merge-base', commit, head);
  };
  const known = baseWith(reference);
  if (known) return known;

  // Strip the revision suffix: `main` can be fetched, but `main~2` cannot.
  const [name = ''] = reference.split(/[~^]/, 1);
  const remote = name.replace(/^(?:refs\/remotes\/)?origin\//, 'refs/heads/');
  const isHead = name === 'HEAD' || name === '@';
  if (!isHead && (/^[-+]/.test(remote) || gitOutput(directory, 'check-ref-format', '--allow-onelevel', remote) === undefined))
    throw new Failure('it is no branch, tag or commit.');
  // A short hash cannot be fetched, so it is looked up in the history of HEAD.
  const isShortHash = /^[\da-f]{4,39}$/i.test(name) && !runGitWithCredentials(directory, ['ls-remote', 'origin', name]).trim();
  const [wanted, fetched] = isHead || isShortHash ? [[], reference] : [[remote], `FETCH_HEAD${reference.slice(name.length)}`];
  // Never make the clone shallower: a smaller `--depth` would remove history that later steps may need.
  const present = Number(gitOutput(directory, 'rev-list', '--count', head));
  for (const depth of [...[1, 50, 1000].map((more) => `--depth=${present + more}`), '--unshallow']) {
    if (isShallow(directory)) gitFetch(directory, [depth, 'origin', ...wanted, head]);
    else if (wanted.length > 0) gitFetch(directory, ['origin', ...wanted]);
    const base = baseWith(fetched);
    if (base) return base;
    if (!isShallow(directory)) break;
  }
  if (commitOf(directory, fetched)) throw new Failure('it has no common ancestor with HEAD.');
  throw new Failure(isShortHash ? 'the history of HEAD has no such commit. Give the full hash.' : 'there is no such commit.');
}

/** In a partial clone, fetches the missing trees and blobs of `base`. The commands that run later have no token, and fetch nothing. */
export function fetchPartialCloneObjects(directory: string, base: string): void {
  if (!gitOutput(directory, 'config', '--get-regexp', '^(extensions\\.partialclone|remote\\..*\\.promisor)$')) return;
  const advice = 'Check out without `filter` and `sparse-checkout`';
  runGitWithCredentials(directory, ['ls-tree', '-r', '-d', '--full-tree', base], advice);
  // `--shortstat` makes git fetch every blob that differs, in one request.
  runGitWithCredentials(
    directory,
    ['diff-tree', '-r', '--shortstat', '--no-renames', '--no-ext-diff', '--no-textconv', base, 'HEAD'],
    advice,
  );
}

/** Fetches the commits that submodules had at `base`. Returns the submodules for which that failed. */
export function fetchSubmodules(directory: string, base: string): readonly string[] {
  const tried = new Set<string>();
  // A fetched commit can name further submodules.
  for (;;) {
    const { root, unread } = readMergeBaseSnapshot(base, directory, [], gitErrorLabel);
    const untried = unread.filter(({ folder }) => !tried.has(folder));
    if (untried.length === 0) return unread.map(({ folder }) => folder);
    for (const { folder, commit } of untried) {
      tried.add(folder);
      const submodule = path.join(root, folder);
      try {
        gitFetch(submodule, [...(isShallow(submodule) ? ['--depth=1'] : []), 'origin', commit]);
      } catch (error) {
        if (!(error instanceof Failure)) throw error;
      }
    }
  }
}

const isShallow = (directory: string): boolean => gitOutput(directory, 'rev-parse', '--is-shallow-repository') === 'true';

function gitFetch(directory: string, args: readonly string[]): void {
  runGitWithCredentials(directory, [
    'fetch',
    '--quiet',
    '--no-tags',
    '--no-recurse-submodules',
    '--no-auto-gc',
    '--no-filter',
    '--refmap=',
    ...args,
  ]);
}

/** Runs git with access to the origin, and returns its output. */
function runGitWithCredentials(directory: string, args: readonly string[], remedy = 'Check out with `fetch-depth: 0`'): string {
  const { status, stdout, stderr, error } = spawnSync('git', ['-C', directory, ...args], {
    env: { ...process.env, GIT_TERMINAL_PROMPT: '0', GIT_NO_LAZY_FETCH: undefined, ...credentialsEnv(directory) },
    encoding: 'utf8',
    timeout: 300_000,
    maxBuffer: 256 * 1024 * 1024,
  });
  if (status !== 0) throw new CheckoutFailure(`git could not fetch it (${error?.message ?? stderr.trim()}).`, remedy);
  return stdout;
}

/**
 * Returns environment variables that give git the token, which keeps it out of files and command lines. Git sends it only to the workflow's
 * own server.
 */
function credentialsEnv(directory: string): Readonly<Record<string, string>> {
  const server = `${requireEnv('GITHUB_SERVER_URL')}/`;
  const isPersisted = /^authorization:/im.test(gitOutput(directory, 'config', '--get-urlmatch', 'http.extraheader', server) ?? '');
  if (isPersisted || !actionInput('token')) return {};
  const index = Number(process.env.GIT_CONFIG_COUNT ?? 0);
  return {
    GIT_CONFIG_COUNT: String(index + 1),
    [`GIT_CONFIG_KEY_${index}`]: `http.${server}.extraheader`,
    [`GIT_CONFIG_VALUE_${index}`]: `Authorization: Basic ${Buffer.from(`x-access-token:${actionInput('token')}`).toString('base64')}`,
  };
}
