/** Output that cannot be written, as on a full disk, is exit status 2: it must pass neither for findings nor for none. */
import { fstatSync, writeFileSync } from 'node:fs';

export function watchOutput(): void {
  let hasFailed = false;
  // A reader that has seen enough, such as `head`, is no failure.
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
  if (isFile(1)) process.stdout._write = writeWhole;
}

function isFile(descriptor: number): boolean {
  try {
    return fstatSync(descriptor).isFile();
  } catch {
    return false;
  }
}

/** Node's stream for a file ignores that only a part was written, which is how a disk fills up. */
function writeWhole(chunk: Buffer, _encoding: string, done: (error?: Error) => void): void {
  try {
    writeFileSync(1, chunk);
  } catch (error) {
    done(error as Error);
    return;
  }
  done();
}
