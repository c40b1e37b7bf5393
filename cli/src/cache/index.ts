/** The incremental cache of the commands: only results that an edit can affect are recomputed. See `docs/contributing/analysis.md`. */

import { getOrCreate } from '../../../core/text/collections';
import { createProjectCache, type ProjectCache } from '../../../host/cache/project';
import { emptyStoredCache } from '../../../host/cache/stored';
import { type CacheFiles, openCacheFiles } from '../../../host/cache-files';
import type { ParsedArguments } from '../options/arguments';
import type { Host } from '../terminal/host';

export interface Cache {
  /** Returns the cache of the project at `root`. Pass undefined for the files outside any project. */
  of(root: string | undefined): ProjectCache;
  /** Writes the project's cache to disk if it has changed, and releases its memory. */
  save(root: string | undefined): void;
  /** Saves the projects that are still open, and evicts old cache files. */
  close(): void;
}

/** Opens the user's cache, or returns undefined for `--no-cache`. */
export const cacheOf = (parsed: ParsedArguments, host: Host): Cache | undefined =>
  parsed.has('no-cache') ? undefined : openCache(openCacheFiles(host), host.cwd);

export function openCache(files: CacheFiles, cwd: string): Cache {
  const open = new Map<string, ProjectCache>();
  const keyOf = (root: string | undefined): string => (root === undefined ? `files seen from ${cwd}` : `project ${root}`);
  function save(key: string): void {
    const stored = open.get(key)?.toStore();
    open.delete(key);
    if (stored) files.write(key, stored);
  }
  return {
    of: (root) => getOrCreate(open, keyOf(root), () => createProjectCache(files.read(keyOf(root)) ?? emptyStoredCache)),
    save: (root) => save(keyOf(root)),
    close() {
      for (const key of open.keys()) save(key);
      files.evict();
    },
  };
}
