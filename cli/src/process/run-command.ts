/** Runs a command with a `Host` built from this process, and sets the exit status from its result. */
import { projectNodeOptionsName } from '../../../core/lab/variables';
import { Failure } from '../failure';
import type { ExitStatus, Host } from '../terminal/host';
import { openStatusLine } from '../terminal/status-line';
import { noteText } from '../terminal/text';
import { memoryLimitMessage } from './memory-limit';

async function readInput(most: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of process.stdin) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > most) break;
  }
  return Buffer.concat(chunks);
}

const statusLine = openStatusLine(process.stderr, process.env);

function eraseStatusAndWrite(stream: NodeJS.WriteStream, text: string): void {
  statusLine?.erase();
  stream.write(text);
}

const host: Host = {
  cwd: process.cwd(),
  env: process.env,
  bundles: __dirname,
  program: __filename,
  stdin: process.stdin,
  stdout: { isTTY: process.stdout.isTTY, columns: process.stdout.columns, write: (text) => eraseStatusAndWrite(process.stdout, text) },
  stderr: process.stderr,
  readInput,
  note: (message) => eraseStatusAndWrite(process.stderr, noteText(message)),
  statusLine,
};

/** Undoes `withOwnNodeOptions`. This Node has read its options already. */
function restoreNodeOptions(): void {
  const options = process.env[projectNodeOptionsName];
  delete process.env[projectNodeOptionsName];
  if (options) process.env.NODE_OPTIONS = options;
  else if (options === '') delete process.env.NODE_OPTIONS;
}

export function runAsProcess(run: (args: readonly string[], host: Host) => Promise<ExitStatus>, args: readonly string[]): void {
  restoreNodeOptions();
  run(args, host).then(
    (status) => {
      statusLine?.erase();
      process.exitCode = status;
    },
    (error: unknown) => {
      host.note(
        error instanceof Failure
          ? error.message
          : (memoryLimitMessage(error) ?? `internal error: ${error instanceof Error ? (error.stack ?? error.message) : error}`),
      );
      process.exitCode = 2;
    },
  );
}
