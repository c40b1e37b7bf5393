/** Runs git without the network, and without any program that the repository names. */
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
  /** Its standard error, in English and on one line. */
  readonly message: string;
}

/** A git hook sets these for the outer repository. */
const withoutRepository = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined, GIT_COMMON_DIR: undefined };

/** A Failure that starts with `flag` if git cannot be started. */
export function runGit(directory: string, flag: string, args: readonly string[], { input = '', isNested }: GitOptions = {}): GitResult {
  const { status, stdout, stderr, error } = spawnSync('git', ['-C', directory, '-c', 'core.fsmonitor=false', ...args], {
    // Windows looks for the program where it is started first, and a project may hold a `git.exe`.
    cwd: path.dirname(process.execPath),
    // A partial clone would fetch what it lacks, by a command that the repository names.
    env: { ...process.env, ...(isNested && withoutRepository), GIT_NO_LAZY_FETCH: '1', GIT_ALLOW_PROTOCOL: '', LC_ALL: 'C' },
    input,
    maxBuffer: 256 * 1024 * 1024,
  });
  // Git may exit before it has read its input.
  if (error && status === null) throw new Failure(`${flag}: git cannot be run: ${error.message}.`);
  return { output: status === 0 ? stdout : undefined, message: stderr.toString().replace(/\s+/g, ' ').trim() };
}

/** The output; undefined if git failed. */
export const git = (...args: Parameters<typeof runGit>): Buffer | undefined => runGit(...args).output;

/** The records of a command with `-z`; undefined if git failed. */
export const gitRecords = (...args: Parameters<typeof runGit>): readonly string[] | undefined =>
  git(...args)
    ?.toString()
    .split('\0')
    .slice(0, -1);
