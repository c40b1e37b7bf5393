/** Lists the ancestor folders in which to look for a file's project and configuration. */

import { getOrCreate } from '../text/collections';
import type { FileSystem } from './files';
import { folderOf, pathWithin, placeIn } from './places';

/**
 * Returns a folder and its ancestors, innermost first, up to the repository root. Without a repository the list ends at the folder that the
 * user opened, since anything above it (such as their home) is unrelated. A folder outside both is returned alone.
 */
export type AncestorLookup = (folder: string) => Promise<readonly string[]>;

/** Returns the deepest of the folders that contains `place`. */
export function innermostFolderOf(folders: readonly string[], place: string): string | undefined {
  return folders.filter((folder) => pathWithin(folder, place) !== undefined).sort((a, b) => b.length - a.length)[0];
}

interface FolderChain {
  readonly folders: readonly string[];
  /** Whether the last folder is the root of a repository. */
  readonly isRepository: boolean;
}

/** Creates a memoized `AncestorLookup`. `opened` returns the folders that the user has opened or named. */
export function createAncestorLookup(files: FileSystem, opened: () => readonly string[]): AncestorLookup {
  const known = new Map<string, Promise<FolderChain>>();

  async function from(folder: string): Promise<FolderChain> {
    // A virtual workspace exposes no `.git` and no parent folders, so treat it as a repository root.
    if (folder.includes('://') && opened().includes(folder)) return { folders: [folder], isRepository: true };
    if (await files.stat(placeIn(folder, '.git'))) return { folders: [folder], isRepository: true };
    const parent = folderOf(folder);
    if (parent === undefined) return { folders: [folder], isRepository: false };
    const above = await cached(parent);
    return { ...above, folders: [folder, ...above.folders] };
  }

  function cached(folder: string): Promise<FolderChain> {
    return getOrCreate(known, folder, () => from(folder));
  }

  return async (folder) => {
    const { folders, isRepository } = await cached(folder);
    if (isRepository) return folders;
    const within = folders.filter((each) => opened().some((other) => pathWithin(other, each) !== undefined));
    return within.length > 0 ? within : [folder];
  };
}
