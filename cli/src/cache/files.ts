/** A file for each project in the user's cache folder. One that is damaged, or that another build wrote, counts as missing. */
import { mkdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import path from 'node:path';
import { DefaultSerializer, deserialize } from 'node:v8';
import { readRegularFile } from '../../../host/disk';
import { writeFile } from '../files/atomic-write';
import type { Host } from '../terminal/host';
import { digestLength, digestOf } from './digest';
import type { Stored } from './stored';
import { folderOf, removeOldest } from './user-folder';

/** None throws: a home that is missing, full or read-only only means that the work is done again. */
export interface CacheFiles {
  read(key: string): Stored | undefined;
  /** Replaces the file in one step, so of two runs at once the last one wins. */
  write(key: string, stored: Stored): void;
  /** Removes the oldest files of other projects than those of this run, which may be more than are otherwise kept. */
  evict(): void;
}

const maxSize = 256 * 1024 * 1024;

/** Folders that earlier versions filled. */
const formerFolders = ['runs', 'summaries'];

export function openCacheFiles({ env, program }: Pick<Host, 'env' | 'program'>): CacheFiles {
  let build: string | undefined;
  const sealOf = (key: string, content: Buffer): string =>
    digestOf((build ??= digestOf(process.version, readFileSync(program))), key, content);
  const used = new Set<string>();
  let written: string | undefined;
  return {
    read(key) {
      used.add(digestOf(key));
      try {
        const bytes = readRegularFile(path.join(folderOf(env), 'check', digestOf(key)), digestLength + maxSize);
        if ('kind' in bytes) return undefined;
        const content = bytes.subarray(digestLength);
        return bytes.toString('latin1', 0, digestLength) === sealOf(key, content) ? deserialize(content) : undefined;
      } catch {
        return undefined;
      }
    },
    write(key, stored) {
      try {
        const bytes = serializeAfter(digestLength, stored);
        if (bytes.length > digestLength + maxSize) return;
        bytes.write(sealOf(key, bytes.subarray(digestLength)), 'latin1');
        const named = path.join(folderOf(env), 'check');
        if (mkdirSync(named, { recursive: true, mode: 0o700 }) !== undefined)
          for (const former of formerFolders) rmSync(path.join(folderOf(env), former), { recursive: true, force: true });
        const folder = realpathSync(named);
        writeFile(path.join(folder, digestOf(key)), bytes, 'anything', folder, 0o600);
        written = folder;
      } catch {
        // The next run does the work again.
      }
    },
    evict() {
      try {
        if (written !== undefined) removeOldest(written, new RegExp(`^[0-9a-f]{${digestLength}}$`), used);
      } catch {
        // Another run is removing them.
      }
    },
  };
}

/** Leaves so many bytes free at the start. Putting them there later would copy the whole, at the moment when a run holds the most memory. */
function serializeAfter(free: number, stored: Stored): Buffer {
  const serializer = new DefaultSerializer();
  serializer.writeRawBytes(Buffer.alloc(free));
  serializer.writeHeader();
  serializer.writeValue(stored);
  return serializer.releaseBuffer();
}
