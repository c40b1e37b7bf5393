/** Stores one cache file per project in the user's cache folder. A file that is corrupt, or from another build, counts as missing. */
import { closeSync, mkdirSync, openSync, readdirSync, readFileSync, readSync, realpathSync, rmSync } from 'node:fs';
import path from 'node:path';
import { DefaultSerializer, deserialize } from 'node:v8';
import { tryOrUndefined } from '../core/text/attempt';
import { writeFile } from './atomic-write';
import { digestLength, digestOf } from './cache/digest';
import type { CacheStorage } from './cache/history';
import type { StoredCache } from './cache/stored';
import { disk, readRegularFile } from './disk';
import type { MemoStorage, StoredMemo } from './disk-memo';
import { type Environment, removeOldest, userCacheFolder } from './user-folder';

/** No method throws: a missing, full or read-only home directory only causes cache misses. */
export interface CacheFiles<Stored = StoredCache> {
  read(key: string): Stored | undefined;
  /** Replaces the file atomically. With concurrent runs, the last write wins. */
  write(key: string, stored: Stored): void;
  /** Removes the oldest cache files, if this run wrote one. Keeps all that this run read, even beyond the usual limit. */
  evict(): void;
}

const maxCacheFileBytes = 256 * 1024 * 1024;

/** Follows the checksum. Up to 0.8.0, when files held the project's secrets, V8's header followed at once. */
const formatByte = 1;
const v8HeaderByte = 0xff;

export interface CacheOwner {
  readonly env: Environment;
  /** The path of the running bundle. */
  readonly program: string;
  /** Starts the names of the files. Owners with different prefixes neither replace nor evict each other's files. */
  readonly prefix?: string;
}

export function openCacheFiles<Stored = StoredCache>({ env, program, prefix = '' }: CacheOwner): CacheFiles<Stored> {
  const nameOf = (key: string): string => prefix + digestOf(key);
  let build: string | undefined;
  const checksumOf = (key: string, content: Buffer): string =>
    digestOf((build ??= digestOf(process.version, readFileSync(program))), key, content);
  const used = new Set<string>();
  let written: string | undefined;
  return {
    read(key) {
      used.add(nameOf(key));
      return tryOrUndefined(() => {
        const bytes = readRegularFile(path.join(userCacheFolder(env), 'check', nameOf(key)), digestLength + maxCacheFileBytes);
        if ('kind' in bytes) return undefined;
        const content = bytes.subarray(digestLength);
        return bytes.toString('latin1', 0, digestLength) === checksumOf(key, content) ? deserialize(content.subarray(1)) : undefined;
      });
    },
    write(key, stored) {
      try {
        const bytes = serializeAtOffset(digestLength, stored);
        if (bytes.length > digestLength + maxCacheFileBytes) return;
        bytes.write(checksumOf(key, bytes.subarray(digestLength)), 'latin1');
        const named = path.join(userCacheFolder(env), 'check');
        mkdirSync(named, { recursive: true, mode: 0o700 });
        const folder = realpathSync(named);
        writeFile(path.join(folder, nameOf(key)), bytes, 'anything', folder, 0o600);
        if (written === undefined) removeFilesWithSecrets(folder);
        written = folder;
      } catch {
        // Ignore a failed write: the next run computes the results again.
      }
    },
    evict() {
      // A concurrent run may be removing the same files.
      tryOrUndefined(() => written !== undefined && removeOldest(written, new RegExp(`^${prefix}[0-9a-f]{${digestLength}}$`), used));
    },
  };
}

/** Removes the files of releases up to 0.8.0, of every project and owner. */
function removeFilesWithSecrets(folder: string): void {
  const byte = Buffer.alloc(1);
  for (const entry of readdirSync(folder, { withFileTypes: true }).filter((each) => each.isFile())) {
    const file = path.join(folder, entry.name);
    // A concurrent run may be removing the same files.
    tryOrUndefined(() => {
      const descriptor = openSync(file, 'r');
      const length = readSync(descriptor, byte, 0, 1, digestLength);
      closeSync(descriptor);
      if (length === 1 && byte[0] === v8HeaderByte) rmSync(file);
    });
  }
}

/** Opens the cache files whose names start with `prefix`: in the user's cache folder, or in memory. */
export type CacheStore = <Stored = StoredCache>(prefix?: string) => CacheFiles<Stored>;

export function userCacheStore({ env, program }: CacheOwner): CacheStore {
  return (prefix = '') => openCacheFiles({ env, program, prefix });
}

/** The language server's files. Its bundle cannot read those of the commands, so it has its own beside them. */
export function openServerStorage(owner: Omit<CacheOwner, 'prefix'>): CacheStorage {
  const files = openCacheFiles({ ...owner, prefix: 'server-' });
  return {
    read: files.read,
    write(root, stored) {
      files.write(root, stored);
      files.evict();
    },
    holds(file, text) {
      const source = disk.read(file);
      return source.kind === 'text' && source.text === text;
    },
  };
}

/** What `decide` has read of one project. It has a file of its own, which is much smaller than that of `check`. */
export function openWizardStorage(store: CacheStore, key: string): MemoStorage {
  const files = store<StoredMemo>('wizard-');
  return {
    read: () => files.read(key),
    write(stored) {
      files.write(key, stored);
      files.evict();
    },
  };
}

/**
 * Serialises the cache after `free` bytes reserved for the checksum. Prepending it later would copy the whole buffer at the peak of memory
 * use.
 */
function serializeAtOffset(free: number, stored: unknown): Buffer {
  const serializer = new DefaultSerializer();
  serializer.writeRawBytes(Buffer.alloc(free));
  serializer.writeRawBytes(Buffer.of(formatByte));
  serializer.writeHeader();
  serializer.writeValue(stored);
  return serializer.releaseBuffer();
}
