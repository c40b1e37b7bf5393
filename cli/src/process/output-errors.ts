/** Sets exit status 2 if the output cannot be written, as on a full disk, so that the run is not mistaken for a pass or for findings. */
import { fstatSync, writeFileSync } from 'node:fs';
import { tryOrUndefined } from '../../../core/text/attempt';

export function handleOutputErrors(): void {
  let hasFailed = false;
  // Ignore EPIPE: a reader such as `head` may close the pipe early.
  const onError = (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE' || hasFailed) return;
    hasFailed = true;
    process.once('exit', () => {
      process.exitCode = 2;
    });
    process.stderr.write(`netsplit: the output cannot be written (${error.message}). Free some space, or redirect it elsewhere.\n`);
  };
  process.stdout.on('error', onError);
  process.stderr.on('error', onError);
  if (tryOrUndefined(() => fstatSync(1).isFile())) process.stdout._write = writeWhole;
}

/** Writes the whole chunk to stdout, or fails. Node's own stream for a file ignores short writes, which happen when the disk fills up. */
function writeWhole(chunk: Buffer, _encoding: string, done: (error?: Error) => void): void {
  try {
    writeFileSync(1, chunk);
  } catch (error) {
    done(error as Error);
    return;
  }
  done();
}
