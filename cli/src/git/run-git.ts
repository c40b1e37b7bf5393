/** Runs local git commands, with network protocols, lazy fetching and the repository's `core.fsmonitor` program disabled. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { Failure } from '../failure';

export interface GitOptions {
  readonly input?: string;
  /** The directory is a repository inside the user's, such as a submodule. */
  readonly isNested?: boolean;
}

export interface GitResult {
  /** Undefined if git failed. */
  readonly output: Buffer | undefined;
  /** Git's stderr, in English and on one line. */
  readonly message: string;
}

/** Unsets the variables that, inside a git hook, would point git at the outer repository. */
const unsetRepositoryEnv = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined, GIT_COMMON_DIR: undefined };

/** If git cannot be started, throws a `Failure` whose message starts with `flag`. */
export function runGit(directory: string, flag: string, args: readonly string[], { input = '', isNested }: GitOptions = {}): GitResult {
  const { status, stdout, stderr, error } = spawnSync('git', ['-C', directory, '-c', 'core.fsmonitor=false', ...args], {
    // Do not start in the project: Windows searches the working directory first, and a project could contain a `git.exe`.
    cwd: path.dirname(process.execPath),
    // Disable lazy fetching: a partial clone would fetch missing objects with a command from the repository's configuration.
    env: { ...process.env, ...(isNested && unsetRepositoryEnv), GIT_NO_LAZY_FETCH: '1', GIT_ALLOW_PROTOCOL: '', LC_ALL: 'C' },
    input,
    maxBuffer: 256 * 1024 * 1024,
  });
  // Ignore `error` if there is an exit status: git may exit before it has read its input.
  if (error && status === null) throw new Failure(`${flag}: git cannot be run: ${error.message}.`);
  return { output: status === 0 ? stdout : undefined, message: stderr.toString().replace(/\s+/g, ' ').trim() };
}

/** Returns git's stdout, or undefined if it failed. */
export const gitStdout = (...args: Parameters<typeof runGit>): Buffer | undefined => runGit(...args).output;

/** Returns the NUL-separated records of a git command run with `-z`, or undefined if it failed. */
export const gitRecords = (...args: Parameters<typeof runGit>): readonly string[] | undefined =>
  gitStdout(...args)
    ?.toString()
    .split('\0')
    .slice(0, -1);
