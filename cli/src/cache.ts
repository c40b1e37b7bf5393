/** Files in the user's cache folder. One that is damaged, or was written by another build, is not there. */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { readRegularFile } from '../../server/src/disk.node';
import type { Host } from './host';
import { writeFile } from './write';

/** Entries of one kind; the oldest goes first. */
const maxEntries = 32;

/** Bytes that one of them may take. */
const maxSize = 64 * 1024 * 1024;

const sealLength = 64;

/** Neither throws: a home that is missing, full or read-only only means that the work is done again. */
export interface Cache {
  read(key: string): Buffer | undefined;
  write(key: string, content: Buffer): void;
}

export function openCache({ env, program }: Pick<Host, 'env' | 'program'>, kind: 'runs' | 'summaries'): Cache {
  let build: string | undefined;
  const sealOf = (key: string, content: Buffer): string =>
    digestOf([(build ??= digestOf([process.version, readFileSync(program)])), key, content]);
  return {
    read(key) {
      try {
        const bytes = readRegularFile(path.join(folderOf(env), kind, digestOf([key])), sealLength + maxSize);
        if ('kind' in bytes) return undefined;
        const content = bytes.subarray(sealLength);
        return bytes.toString('latin1', 0, sealLength) === sealOf(key, content) ? content : undefined;
      } catch {
        return undefined;
      }
    },
    write(key, content) {
      if (content.length > maxSize) return;
      try {
        const named = path.join(folderOf(env), kind);
        mkdirSync(named, { recursive: true, mode: 0o700 });
        const folder = realpathSync(named);
        const sealed = Buffer.concat([Buffer.from(sealOf(key, content)), content]);
        writeFile(path.join(folder, digestOf([key])), sealed, 'anything', folder, 0o600);
        removeOldest(folder);
      } catch {
        // The next run does the work again.
      }
    },
  };
}

export function digestOf(parts: readonly (string | Buffer)[]): string {
  return parts.reduce((hash, part) => hash.update(`${part.length} `).update(part), createHash('sha256')).digest('hex');
}

/** Keeps the newest of the files whose names match. */
export function removeOldest(folder: string, names = /^[0-9a-f]{64}$/): void {
  const files = readdirSync(folder).flatMap((name) => (names.test(name) ? [path.join(folder, name)] : []));
  const newestFirst = files.map((file) => ({ file, written: statSync(file).mtimeMs })).sort((a, b) => b.written - a.written);
  for (const { file } of newestFirst.slice(maxEntries)) rmSync(file, { force: true });
}

/** Where systems keep what can be made again. */
export function folderOf(env: Host['env']): string {
  if (env.XDG_CACHE_HOME && path.isAbsolute(env.XDG_CACHE_HOME)) return path.join(env.XDG_CACHE_HOME, 'netsplit');
  if (process.platform === 'win32' && env.LOCALAPPDATA) return path.join(env.LOCALAPPDATA, 'netsplit');
  return path.join(homedir(), process.platform === 'darwin' ? 'Library/Caches' : '.cache', 'netsplit');
}
