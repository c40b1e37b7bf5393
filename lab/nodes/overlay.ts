/**
 * Another version of the project, stored as a diff against the user's files. Its entries use the same real paths, so access to those files
 * is redirected to a copy in this version too.
 */
import { isWithin, selfAndAncestors } from '../../host/paths';
import type { Entry, Listing } from './listing';

export interface Overlay {
  /** The user's files and directories to exclude from this version. */
  readonly hidden: ReadonlySet<string>;
  /** The entries that this version replaces or adds. Each file has a `source`. */
  readonly entries: ReadonlyMap<string, Entry>;
}

export function applyOverlay(listing: Listing, overlay: Overlay): Listing {
  const entries = new Map([...listing.entries].filter(([file]) => !selfAndAncestors(file).some((each) => overlay.hidden.has(each))));
  for (const [file, entry] of overlay.entries) {
    if (!listing.roots.some((root) => isWithin(root, file))) continue;
    for (const directory of selfAndAncestors(file).slice(1).reverse()) entries.set(directory, { kind: 'directory' });
    entries.set(file, entry);
  }
  return { ...listing, entries };
}
