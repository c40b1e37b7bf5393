/** What the cache of one project holds between runs. */

import type { Use } from '../../../core/analysis/sources/macros';
import { emptyGraph, type Graph, type ReadId } from './graph';

/** Every result and read in it held for these files. */
export interface Stored {
  /** The Elixir files, by path. */
  readonly files: ReadonlyMap<string, StoredFile>;
  /** A digest of the other files. Nearly every result depends on them, so their reads are not recorded. */
  readonly manifests: string;
  /** What each `use` brought. Nothing of a file is known without these. */
  readonly uses: readonly (readonly [use: Use, brought: string])[];
  /** By the path of a file, then by kind. */
  readonly results: ReadonlyMap<string, ReadonlyMap<string, Result>>;
  readonly graph: Graph;
}

export interface StoredFile {
  readonly digest: string;
  readonly hasMacro: boolean;
  /** Serialised, by the name of the function that derived it. */
  readonly derived: ReadonlyMap<string, Uint8Array>;
}

export interface Result<Read = ReadId> {
  /** All that it depends on beside `read`. */
  readonly key: string;
  readonly value: unknown;
  readonly read: Read | undefined;
}

export const nothingStored: Stored = { files: new Map(), manifests: '', uses: [], results: new Map(), graph: emptyGraph };
