/** The incremental cache of the commands: only results that an edit can affect are recomputed. See `docs/contributing/analysis.md`. */

import { getOrCreate } from '../../../core/text/collections';
import { createProjectCache, type ProjectCache } from '../../../host/cache/project';
import { emptyStoredCache, type StoredCache } from '../../../host/cache/stored';
import { type CacheFiles, openCacheFiles } from '../../../host/cache-files';
import type { ParsedArguments } from '../options/arguments';
import type { Host } from '../terminal/host';

export interface Cache {
  /** Returns the cache of the project at `root`. Pass undefined for the files outside any project. */
  of(root: string | undefined): ProjectCache;
  /** Writes the project's cache to disk if it has changed, and releases its memory. */
  save(root: string | undefined): void;
  /** Saves the project's cache, and opens it again for a state with fixes in memory. The results of such states are not saved. */
  advance(root: string | undefined): void;
  /** Opens the same files for another version of the projects, whose results are not saved. */
  readOnly(): Cache;
  /** Saves the projects that are still open, and evicts old cache files. */
  close(): void;
}

/** Opens the user's cache, or returns undefined for `--no-cache`. */
export const cacheOf = (parsed: ParsedArguments, host: Host): Cache | undefined =>
  parsed.has('no-cache') ? undefined : openCache(openCacheFiles(host), host.cwd);

interface OpenProject {
  readonly stored: StoredCache;
  readonly cache: ProjectCache;
  /** Whether the results are written to disk. */
  readonly isSaved: boolean;
}

const openProject = (stored: StoredCache, isSaved: boolean): OpenProject => ({ stored, cache: createProjectCache(stored), isSaved });

export function openCache(files: CacheFiles, cwd: string, isSaved = true): Cache {
  const open = new Map<string, OpenProject>();
  const keyOf = (root: string | undefined): string => (root === undefined ? `files seen from ${cwd}` : `project ${root}`);
  const projectAt = (key: string): OpenProject => getOrCreate(open, key, () => openProject(files.read(key) ?? emptyStoredCache, isSaved));
  function save(key: string): void {
    const project = open.get(key);
    const next = project?.isSaved && project.cache.toStore();
    open.delete(key);
    if (next) files.write(key, next);
  }
  return {
    of: (root) => projectAt(keyOf(root)).cache,
    save: (root) => save(keyOf(root)),
    advance(root) {
      const project = projectAt(keyOf(root));
      const next = project.cache.toStore();
      if (next && project.isSaved) files.write(keyOf(root), next);
      open.set(keyOf(root), openProject(next ?? project.stored, false));
    },
    readOnly: () => openCache(files, cwd, false),
    close() {
      for (const key of open.keys()) save(key);
      if (isSaved) files.evict();
    },
  };
}
