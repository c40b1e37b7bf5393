/** A named pipe from a shell script to the extension. What passes through it is never on disk. */
import { execFile } from 'node:child_process';
import { constants, openSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';

export interface Pipe {
  readonly path: string;
  /** Waits for the message with this index. A message ends with two NUL bytes. */
  message(index: number): Promise<string>;
  close(): Promise<void>;
}

export async function openPipe(): Promise<Pipe> {
  const folder = await mkdtemp(path.join(tmpdir(), 'netsplit-'));
  const file = path.join(folder, 'pipe');
  const remove = (): Promise<void> => rm(folder, { recursive: true, force: true });
  await promisify(execFile)('mkfifo', [file]).catch(async (error: Error) => {
    await remove();
    throw error;
  });
  // Opened for writing too, so that it neither waits for the script nor ends with it.
  const socket = new Socket({ fd: openSync(file, constants.O_RDWR | constants.O_NONBLOCK), writable: false });
  let text = '';
  socket.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
  return {
    path: file,
    async message(index) {
      for (;;) {
        const message = text.split('\0\0').slice(0, -1)[index];
        if (message !== undefined) return message;
        await new Promise((resolve) => socket.once('data', resolve));
      }
    },
    close() {
      socket.destroy();
      return remove();
    },
  };
}
