/** The cache of `netsplit check`: after an edit only what it can change is computed again. `docs/contributing/analysis.md` says how. */
import type { CacheFiles } from './files';
import { createProjectCache, type ProjectCache } from './project';
import { nothingStored } from './stored';

export interface Cache {
  /** Of the project at a root; undefined: of the files that belong to none. */
  of(root: string | undefined): ProjectCache;
  /** Writes it if something is new, and frees it. */
  save(root: string | undefined): void;
  /** After the last project. */
  close(): void;
}

export function openCache(files: CacheFiles, cwd: string): Cache {
  const open = new Map<string, ProjectCache>();
  const keyOf = (root: string | undefined): string => (root === undefined ? `files seen from ${cwd}` : `project ${root}`);
  return {
    of(root) {
      const cache = open.get(keyOf(root)) ?? createProjectCache(files.read(keyOf(root)) ?? nothingStored);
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
