/** Runs git on the user's repository, without hooks and without fetching. */
import { execFile } from 'node:child_process';
import { excerpt, LabError } from '../../error';
import type { Environment } from '../child';
import { noHooksFlags, unsetGitEnv } from '../repository';

const settings = [...noHooksFlags, '-c', 'core.fsmonitor=false', '-c', 'core.splitIndex=false'];
const readOnlyEnv = { GIT_OPTIONAL_LOCKS: '0', GIT_NO_LAZY_FETCH: '1', GIT_ALLOW_PROTOCOL: '', GIT_LFS_SKIP_SMUDGE: '1' };

interface Options {
  readonly input?: string;
  /** An index file to use instead of the user's (`GIT_INDEX_FILE`). */
  readonly index?: string;
}

export class Git {
  constructor(
    private readonly directory: string,
    private readonly context: { readonly env: Environment; readonly signal?: AbortSignal },
  ) {}

  run(args: readonly string[], { input = '', index }: Options = {}): Promise<{ ok: boolean; output: string; errors: string }> {
    const { signal } = this.context;
    const env = { ...this.context.env, ...unsetGitEnv, ...readOnlyEnv, GIT_DIFF_OPTS: undefined, GIT_INDEX_FILE: index };
    return new Promise((resolve, reject) => {
      const options = { cwd: this.directory, env, signal, maxBuffer: 256e6 };
      const child = execFile('git', [...settings, ...args], options, (error, output, errors) => {
        if (signal?.aborted) reject(signal.reason);
        else if (error?.code === 'ENOENT')
          reject(new LabError('`git` is not on the PATH, so the old version cannot be read. Install git.'));
        else resolve({ ok: !error, output, errors });
      });
      child.stdin?.on('error', () => {}).end(input);
    });
  }

  /** Returns the output without its trailing newline. Throws if git fails. */
  async read(args: readonly string[], options?: Options): Promise<string> {
    const { ok, output, errors } = await this.run(args, options);
    if (ok) return output.replace(/\n$/, '');
    throw new LabError(
      `git cannot read the old version in ${this.directory}. In a partial clone, check that version out once to fetch its files.${excerpt(errors)}`,
    );
  }

  /** Resolves a revision to an object id, or `undefined` if there is none. */
  async find(name: string): Promise<string | undefined> {
    const { ok, output } = await this.run(['rev-parse', '--verify', '--quiet', name]);
    return ok ? /^[\da-f]+$/.exec(output.trim())?.[0] : undefined;
  }
}

/** Shell-quotes an argument of a command that is shown to the user. */
export const shellWord = (text: string): string => (/^[\w./@+-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);
