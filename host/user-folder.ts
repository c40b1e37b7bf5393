/** The user's cache folder, which `check`, the language server and the lab share. */
import { readdirSync, rmSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';

export type Environment = Readonly<Record<string, string | undefined>>;

/** Eviction keeps this many of the newest cache files of one kind, and any older ones in use. */
const maxEntries = 32;

/** Deletes the files that match `names`, except the newest `maxEntries` and those in `inUse`. */
export function removeOldest(folder: string, names: RegExp, inUse: ReadonlySet<string> = new Set()): void {
  const files = readdirSync(folder).flatMap((name) => (names.test(name) ? [path.join(folder, name)] : []));
  const newestFirst = files.map((file) => ({ file, written: statSync(file).mtimeMs })).sort((a, b) => b.written - a.written);
  for (const { file } of newestFirst.slice(maxEntries)) if (!inUse.has(path.basename(file))) rmSync(file, { force: true });
}

/** Returns Netsplit's folder in the platform's cache directory. */
export function userCacheFolder(env: Environment): string {
  if (env.XDG_CACHE_HOME && path.isAbsolute(env.XDG_CACHE_HOME)) return path.join(env.XDG_CACHE_HOME, 'netsplit');
  if (process.platform === 'win32' && env.LOCALAPPDATA) return path.join(env.LOCALAPPDATA, 'netsplit');
  return path.join(homedir(), process.platform === 'darwin' ? 'Library/Caches' : '.cache', 'netsplit');
}
