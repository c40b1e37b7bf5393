/** Implements `FileSystem` for the local disk. */

import { closeSync, constants, type Dirent, fstatSync, openSync, readdirSync, readSync, realpathSync, type Stats, statSync } from 'node:fs';
import { tryOrUndefined } from '../core/text/attempt';
import { type DecodeResult, decodeFile, decodeText } from '../core/text/encoding';
import {
  type Entry,
  type FileSystem,
  type MissingEntry,
  maxFileSize,
  type NotText,
  type ReadResult,
  type ResolvedEntry,
  type SourceText,
  type UnreadableEntry,
} from '../core/workspace/files';

/** A `FileSystem` whose methods are synchronous. */
export interface Disk extends FileSystem {
  list(directory: string): readonly Entry[] | UnreadableEntry | MissingEntry;
  read(file: string): ReadResult;
  stat(place: string): ResolvedEntry | undefined;
}

export const disk: Disk = {
  // Matches git's default.
  ignoresCase: process.platform === 'win32' || process.platform === 'darwin',
  list(directory) {
    try {
      return readdirSync(directory, { withFileTypes: true }).map((entry) => ({
        name: entry.name,
        kind: entry.isSymbolicLink() ? 'link' : kindOf(entry),
      }));
    } catch (error) {
      return toReadFailure(error);
    }
  },
  read(file) {
    const bytes = readRegularFile(file);
    return 'kind' in bytes ? bytes : decode(file, bytes);
  },
  stat(place) {
    return tryOrUndefined(() => {
      const found = statSync(place, { throwIfNoEntry: false });
      // Only the native `realpath` returns the letter case stored on disk, which is the one that git reports.
      return found && { kind: kindOf(found), real: withForwardSlashes(realpathSync.native(place)) };
    });
  },
};

/** Converts a native path to forward slashes. */
export function withForwardSlashes(path: string): string {
  return process.platform === 'win32' ? path.replaceAll('\\', '/') : path;
}

const kindOf = (found: Dirent | Stats): ResolvedEntry['kind'] => (found.isFile() ? 'file' : found.isDirectory() ? 'directory' : 'other');

/** Decodes a file's bytes, or returns the reason why they are not usable as text. */
export function decode(file: string, bytes: Buffer): SourceText | NotText {
  return bytes.length > maxFileSize ? tooLarge(bytes.length) : sourceOf(decodeFile(file, bytes));
}

/** Like `disk.read`, but refuses invalid bytes in any kind of file. */
export function readValidText(file: string, limit = maxFileSize): ReadResult {
  const bytes = readRegularFile(file, limit);
  return 'kind' in bytes ? bytes : sourceOf(decodeText(bytes));
}

function sourceOf(decoded: DecodeResult): SourceText | NotText {
  return 'text' in decoded ? { kind: 'text', ...decoded } : { kind: 'not text', ...decoded };
}

function tooLarge(size: number, limit = maxFileSize): NotText {
  return { kind: 'not text', reason: `larger than ${limit / 1024 / 1024} MiB (${size} bytes)` };
}

/**
 * Reads a file of at most `limit` bytes, retrying if its size or modification time changes meanwhile. Reads only regular files: a project
 * may contain links to devices, which never end, and to pipes, which may block forever.
 */
export function readRegularFile(file: string, limit = maxFileSize): Buffer | NotText | UnreadableEntry | MissingEntry {
  try {
    // Without `O_NONBLOCK` (undefined on Windows), opening a pipe would wait for a writer.
    const descriptor = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
    try {
      return readFromDescriptor(descriptor, limit);
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    return toReadFailure(error);
  }
}

function readFromDescriptor(descriptor: number, limit: number): Buffer | NotText | UnreadableEntry {
  let stat = fstatSync(descriptor);
  if (!stat.isFile()) return { kind: 'unreadable', reason: stat.isDirectory() ? 'is a directory' : 'not a regular file' };
  for (let attempt = 0; attempt < 3; attempt++) {
    if (stat.size > limit) return tooLarge(stat.size, limit);
    const bytes = Buffer.allocUnsafe(stat.size);
    let length = 0;
    while (length < bytes.length) {
      const count = readSync(descriptor, bytes, length, bytes.length - length, length);
      if (count === 0) break;
      length += count;
    }
    const after = fstatSync(descriptor);
    if (length === stat.size && length === after.size && stat.mtimeMs === after.mtimeMs) return bytes;
    stat = after;
  }
  return { kind: 'unreadable', reason: 'is being written to' };
}

function toReadFailure(error: unknown): UnreadableEntry | MissingEntry {
  return { kind: codeOf(error) === 'ENOENT' ? 'missing' : 'unreadable', reason: reasonOf(error) };
}

function codeOf(error: unknown): string | undefined {
  return error instanceof Error ? (error as NodeJS.ErrnoException).code : undefined;
}

const messagesByErrorCode: Readonly<Record<string, string>> = {
  ENOENT: 'does not exist',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EISDIR: 'is a directory',
  ENOTDIR: 'a part of the path is not a directory',
  ELOOP: 'symbolic links form a cycle',
  EROFS: 'the file system is read-only',
  ENOSPC: 'no space left',
};

/** Returns a readable message for a file system error. */
export function reasonOf(error: unknown): string {
  return messagesByErrorCode[codeOf(error) ?? ''] ?? (error instanceof Error ? error.message : String(error));
}
