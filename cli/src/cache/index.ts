/** The incremental cache of `netsplit check`: only results that an edit can affect are recomputed. See `docs/contributing/analysis.md`. */

import { createProjectCache, type ProjectCache } from '../../../host/cache/project';
import { emptyStoredCache } from '../../../host/cache/stored';
import type { CacheFiles } from './files';

export interface Cache {
  /** Returns the cache of the project at `root`. Pass undefined for the files outside any project. */
  of(root: string | undefined): ProjectCache;
  /** Writes the project's cache to disk if it has changed, and releases its memory. */
  save(root: string | undefined): void;
  /** Evicts old cache files. Call it after the last project is saved. */
  close(): void;
}

export function openCache(files: CacheFiles, cwd: string): Cache {
  const open = new Map<string, ProjectCache>();
  const keyOf = (root: string | undefined): string => (root === undefined ? `files seen from ${cwd}` : `project ${root}`);
  return {
    of(root) {
      const cache = open.get(keyOf(root)) ?? createProjectCache(files.read(keyOf(root)) ?? emptyStoredCache);
      open.set(keyOf(root), cache);
      return cache;
    },
    save(root) {
      const stored = open.get(keyOf(root))?.toStore();
      open.delete(keyOf(root));
      if (stored) files.write(keyOf(root), stored);
    },
    close: files.evict,
  };
}
