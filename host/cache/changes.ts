/** Finds the changes to a project since its cache was written. */

import { hasUsingMacro, type Macros, type UseArguments } from '../../core/analysis/sources/macros';
import type { SourceFile, Sources } from '../../core/analysis/sources/project-sources';
import { digestOf } from './digest';
import { emptyStoredCache, type StoredCache } from './stored';

export interface Changes {
  /** The usable part of the cache: empty if a `use` now expands differently, and without results if a non-Elixir file has changed. */
  readonly stored: StoredCache;
  /** The Elixir files that are new, different or gone. */
  readonly paths: ReadonlySet<string>;
}

/** The files of a project as they are now. */
export interface Snapshot {
  readonly sources: Sources;
  readonly files: ReadonlyMap<string, SourceFile>;
  /** The digest of each Elixir file, by path. */
  readonly digests: ReadonlyMap<string, string>;
  readonly manifests: string;
}

export const useExpansionDigest = (macros: Macros, use: UseArguments): string => digestOf(JSON.stringify(macros.broughtBy(...use) ?? null));

export const definesMacro = (source: SourceFile | undefined): boolean =>
  source !== undefined && (hasUsingMacro(source.text) || definesMacro(source.earlier));

export function changesSince(stored: StoredCache, { sources, files, digests, manifests }: Snapshot): Changes {
  const paths = new Set([...digests.keys(), ...stored.files.keys()].filter((path) => digests.get(path) !== stored.files.get(path)?.digest));
  const isMacro = (path: string): boolean => stored.files.get(path)?.hasMacro || definesMacro(files.get(path));
  const expandsDifferently =
    stored.uses.length > 0 &&
    [...paths].some(isMacro) &&
    stored.uses.some(([use, brought]) => useExpansionDigest(sources.macros, use) !== brought);
  if (expandsDifferently || stored.repos !== sources.macros.repos.key) return { stored: emptyStoredCache, paths: new Set(digests.keys()) };
  return { stored: stored.manifests === manifests ? stored : { ...stored, results: new Map() }, paths };
}
