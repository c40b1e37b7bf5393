/** A command of the command line as a call. A process of its own would spend ten times as long on loading and warming up. */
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

export interface Call extends Pick<Host, 'cwd' | 'env'> {
  readonly input?: string | Buffer;
  readonly isTTY?: boolean;
  /** How a note is written to standard error. Default: as a process writes it. */
  readonly noteText?: (message: string) => string;
}

/** What a process that runs the command would leave. An internal error is thrown, with its stack. */
export async function call(run: Command['run'], args: readonly string[], options: Call): Promise<Outcome> {
  const { cwd, env, input = '', isTTY = false } = options;
  const out = { stdout: '', stderr: '' };
  const stream = (name: keyof typeof out) => ({ isTTY, write: (text: string) => (out[name] += text) });
  const host: Host = {
    cwd: path.resolve(cwd),
    env,
    bundles: path.resolve('dist'),
    // The cache digests this file to tell builds apart. A small one serves, since a cache of the tests sees one build.
    program: path.resolve('dist/cli.js'),
    stdin: Readable.from(input.length > 0 ? [Buffer.from(input)] : []) as NodeJS.ReadStream,
    stdout: stream('stdout'),
    stderr: stream('stderr') as unknown as NodeJS.WriteStream,
    readInput: async () => Buffer.from(input),
    note: (message) => (out.stderr += (options.noteText ?? noteText)(message)),
  };
  const status = await run(args, host).catch((error) => {
    if (!(error instanceof Failure)) throw error;
    host.note(error.message);
    return 2;
  });
  return { status, ...out };
}
