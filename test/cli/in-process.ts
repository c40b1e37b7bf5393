/** Runs CLI commands inside the test process. A child process would spend ten times as long on loading and warming up. */
import path from 'node:path';
import { Readable } from 'node:stream';
import type { Command } from '../../cli/src/commands/command';
import { Failure } from '../../cli/src/failure';
import type { Host } from '../../cli/src/terminal/host';
import { noteText } from '../../cli/src/terminal/text';

export interface Outcome {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CallOptions extends Pick<Host, 'cwd' | 'env'> {
  readonly input?: string | Buffer;
  readonly isTTY?: boolean;
  /** Makes standard output a terminal, and receives both streams in the order of their writes. */
  readonly terminal?: (text: string) => void;
  /** Formats a `host.note()` message for standard error. Defaults to the real CLI's format. */
  readonly noteText?: (message: string) => string;
}

/** Runs a command, and returns its exit status and output. Internal errors are rethrown, so that their stack is visible. */
export async function call(run: Command['run'], args: readonly string[], options: CallOptions): Promise<Outcome> {
  const { cwd, env, input = '', isTTY = false, terminal } = options;
  const out = { stdout: '', stderr: '' };
  const stream = (name: keyof typeof out) => ({
    isTTY: isTTY || (terminal !== undefined && name === 'stdout'),
    write: (text: string) => {
      terminal?.(text);
      return (out[name] += text);
    },
  });
  const host: Host = {
    cwd: path.resolve(cwd),
    env,
    bundles: path.resolve('dist'),
    // The cache hashes this file to tell builds apart. The small entry script is enough, since a test cache only sees one build.
    program: path.resolve('dist/cli.js'),
    stdin: Readable.from(input.length > 0 ? [Buffer.from(input)] : []) as NodeJS.ReadStream,
    stdout: stream('stdout'),
    stderr: stream('stderr') as unknown as NodeJS.WriteStream,
    readInput: async () => Buffer.from(input),
    note: (message) => stream('stderr').write((options.noteText ?? noteText)(message)),
  };
  const status = await run(args, host).catch((error) => {
    if (!(error instanceof Failure)) throw error;
    host.note(error.message);
    return 2;
  });
  return { status, ...out };
}
