/** Keeps each project's cache from one pass to the next, and on disk for the next process. */
import type { FileFacts } from '../../core/elixir/facts';
import { resolvePlace } from '../../core/workspace/places';
import type { Projects } from '../../core/workspace/projects';
import { emptyStoredCache, type StoredCache } from './stored';

/** The host's disk, as far as the cache needs it. No method throws. */
export interface CacheStorage {
  read(root: string): StoredCache | undefined;
  write(root: string, stored: StoredCache): void;
  /** Whether the file on disk has exactly this text. */
  holds(file: string, text: string): boolean;
}

/**
 * A pass that sees unsaved text leaves a draft. Drafts stay in memory, and a pass over saved files never starts from one, so nothing of
 * that text can reach the disk. An undefined root stands for the files outside any project.
 */
export interface CacheHistory {
  /** Whether a pass over the project, as last read, would see text that is not on disk. */
  hasUnsavedText(root: string | undefined): boolean;
  read(root: string | undefined, isDraft: boolean): StoredCache;
  write(root: string | undefined, isDraft: boolean, stored: StoredCache): void;
  /** Frees the memory of all other projects. */
  keepOnly(roots: ReadonlySet<string | undefined>): void;
}

const isBroken = ({ broken }: FileFacts): boolean => broken;

export function createCacheHistory(projects: Projects, storage: CacheStorage | undefined): CacheHistory {
  const saved = new Map<string | undefined, StoredCache>();
  const drafts = new Map<string | undefined, StoredCache>();

  function isUnsaved(root: string, path: string, text: string): boolean {
    if (!storage?.holds(resolvePlace(root, path), text)) return true;
    // Other files see the last valid version of a file with a syntax error, and that version may never have been saved.
    const source = projects.sourceOf(root, path, text);
    return source.earlier !== undefined && source.earlier.text !== text && source.derived(isBroken);
  }

  return {
    hasUnsavedText: (root) => root === undefined || [...projects.textsOf(root)].some(([path, text]) => isUnsaved(root, path, text)),
    read(root, isDraft) {
      if (root !== undefined && !saved.has(root)) saved.set(root, storage?.read(root) ?? emptyStoredCache);
      return (isDraft ? drafts.get(root) : undefined) ?? saved.get(root) ?? emptyStoredCache;
    },
    write(root, isDraft, stored) {
      if (isDraft || root === undefined) return void drafts.set(root, stored);
      drafts.delete(root);
      saved.set(root, stored);
      storage?.write(root, stored);
    },
    keepOnly(roots) {
      for (const kept of [saved, drafts]) for (const root of kept.keys()) if (!roots.has(root)) kept.delete(root);
    },
  };
}
