/** Copies listed files under a root directory. Uses async I/O, because the main thread runs the network relays of a drill. */
import { constants } from 'node:fs';
import { copyFile, mkdir, symlink, utimes } from 'node:fs/promises';
import { type Entry, fallbackIfUnreadable } from './listing';
import { stripTreePrefix } from './paths';

/** The size of libuv's thread pool. */
const maxParallelCopies = 4;

export interface CopyOptions {
  /** The path prefix to copy from. Empty to copy the user's own files. */
  readonly from: string;
  readonly to: string;
  readonly signal: AbortSignal;
}

/**
 * Copies the entries, which are keyed by the user's real paths. Every symlink is retargeted into `to`, so that a write through it stays in
 * the copy.
 */
export async function copyEntries(entries: Iterable<readonly [string, Entry]>, { from, to, signal }: CopyOptions): Promise<void> {
  const pending: (() => Promise<void>)[] = [];
  for (const [file, entry] of entries) {
    if (entry.kind === 'directory') await mkdir(to + file, { recursive: true });
    else if (entry.kind === 'link')
      pending.push(() => symlink(to + (from ? stripTreePrefix(from, entry.target) : entry.target), to + file));
    else
      pending.push(async () => {
        await copyFile(entry.source ?? from + file, to + file, constants.COPYFILE_FICLONE);
        await utimes(to + file, new Date(), entry.mtimeMs / 1000);
      });
  }
  const work = async () => {
    for (let next = pending.pop(); next && !signal.aborted; next = pending.pop()) await next().catch(fallbackIfUnreadable(undefined));
  };
  const failed = (await Promise.allSettled(Array.from({ length: maxParallelCopies }, work))).find(({ status }) => status === 'rejected');
  signal.throwIfAborted();
  if (failed?.status === 'rejected') throw failed.reason;
}
