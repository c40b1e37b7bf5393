/**
 * Another version of the project, stored as a diff against the working tree. It is keyed by working tree paths, so the same path
 * redirection works for both versions.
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
