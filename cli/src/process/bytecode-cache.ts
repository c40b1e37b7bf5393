/**
 * Caches V8 bytecode in the user's cache folder. A cache that is missing, full, damaged or read-only causes no error, only a slower start.
 */
import { createHash, randomUUID } from 'node:crypto';
import { accessSync, constants, lstatSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { cachedDataVersionTag } from 'node:v8';
import { crc32 } from 'node:zlib';
import { tryOrUndefined } from '../../../core/text/attempt';
import { userCacheFolder } from '../../../host/user-folder';

export interface BytecodeEntry {
  read(): Buffer | undefined;
  /** Whether the cache folder is writable. Creates the folder if it is missing. */
  isWritable(): boolean;
  /** Replaces the entry atomically, so that parallel starts never read a part of it, and removes the oldest entries. */
  write(bytecode: Buffer): void;
}

/** An installation has an entry of up to 6 MB for each command, and a user's projects may pin several versions. */
const maxEntries = 24;

const checksumLength = 8;

/** The entry for this source, command and V8, or undefined if the user has no home directory. */
export function openBytecodeEntry(source: Buffer, command: string): BytecodeEntry | undefined {
  const folder = tryOrUndefined(bytecodeFolder);
  if (folder === undefined) return undefined;
  // The key hashes the source, because V8 checks only its length. The tag covers V8's version and flags, and the CPU's features.
  const runtime = `${process.version} ${process.platform} ${process.arch} ${cachedDataVersionTag()} ${command}`;
  const file = path.join(folder, `${createHash('sha1').update(runtime).update(source).digest('hex')}.bytecode`);
  return {
    read: () => tryOrUndefined(() => readEntry(file)),
    isWritable: () => tryOrUndefined(() => prepareFolder(folder)) ?? false,
    write(bytecode) {
      const temporary = `${file}.${randomUUID()}`;
      tryOrUndefined(() => {
        writeFileSync(temporary, Buffer.concat([Buffer.from(checksumOf(bytecode)), bytecode]), { flag: 'wx', mode: 0o600 });
        renameSync(temporary, file);
      });
      tryOrUndefined(() => rmSync(temporary, { force: true }));
      tryOrUndefined(() => removeOldEntries(folder));
    },
  };
}

function bytecodeFolder(): string {
  const chosen = process.env.NETSPLIT_BYTECODE_DIR;
  return chosen && path.isAbsolute(chosen) ? chosen : path.join(userCacheFolder(process.env), 'bytecode');
}

function prepareFolder(folder: string): true {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  accessSync(folder, constants.W_OK);
  return true;
}

/** V8 runs bytecode without validating it, so the file must be intact, and no other user may have written it. */
function readEntry(file: string): Buffer | undefined {
  const stat = lstatSync(file);
  const isPrivate = !process.geteuid || (stat.uid === process.geteuid() && (stat.mode & 0o022) === 0);
  if (!stat.isFile() || !isPrivate) return undefined;
  const bytes = readFileSync(file);
  const bytecode = bytes.subarray(checksumLength);
  return bytes.toString('latin1', 0, checksumLength) === checksumOf(bytecode) ? bytecode : undefined;
}

const checksumOf = (bytes: Buffer): string => crc32(bytes).toString(16).padStart(checksumLength, '0');

/** Keeps the newest `maxEntries` files. Temporary files of killed processes count too, so they are eventually removed. */
function removeOldEntries(folder: string): void {
  const files = readdirSync(folder).flatMap((name) => (/^[0-9a-f]{40}\.bytecode/.test(name) ? [path.join(folder, name)] : []));
  const newestFirst = files.map((file) => ({ file, written: lstatSync(file).mtimeMs })).sort((a, b) => b.written - a.written);
  for (const { file } of newestFirst.slice(maxEntries)) rmSync(file, { force: true });
}
