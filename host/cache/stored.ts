/** The format of a project's cache file. */

import type { UseArguments } from '../../core/analysis/sources/macros';
import { emptyGraph, type Graph, type ReadId } from './graph';

/** Invariant: every result and read is valid for the versions in `files`. */
export interface StoredCache {
  /** The Elixir files, by path. */
  readonly files: ReadonlyMap<string, StoredFile>;
  /** A digest of all non-Elixir files. Nearly every result depends on them, so reads of them are not recorded. */
  readonly manifests: string;
  /** A digest of the expansion of each `use`. All analysis of a file depends on these. */
  readonly uses: readonly (readonly [use: UseArguments, brought: string])[];
  /** `RepoModules.key`, on which all analysis depends too. */
  readonly repos: string;
  /** The cached results, by file path and then by kind. */
  readonly results: ReadonlyMap<string, ReadonlyMap<string, CachedResult>>;
  readonly graph: Graph;
}

export interface StoredFile {
  readonly digest: string;
  readonly hasMacro: boolean;
  /** If not, later runs need not search the file for them. */
  readonly hasSecrets: boolean;
  /** Serialised derived data, by digest of the function that derived it. */
  readonly derived: ReadonlyMap<string, Uint8Array>;
}

export interface CachedResult<Read = ReadId> {
  /** Covers every input of the result other than `read`, such as the file's text and settings. */
  readonly key: string;
  readonly value: unknown;
  readonly read: Read | undefined;
}

export const emptyStoredCache: StoredCache = {
  files: new Map(),
  manifests: '',
  uses: [],
  repos: '',
  results: new Map(),
  graph: emptyGraph,
};
