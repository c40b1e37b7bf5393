import type { Hover } from './hover';
import type { Behaviours, LibraryFunctionTable, Packages, Replacements } from './library';
import type { PartKind } from './part';

/** The exports that a library file may have, besides a `Library`. `npm run generate` registers each file that has any of them. */
export interface LibraryFile {
  readonly functions?: LibraryFunctionTable;
  readonly hovers?: readonly Hover[];
  /** The kinds of components that a review reports. Local caches and remote calls are derived from `functions` and need no entry. */
  readonly parts?: readonly PartKind[];
  /** For a cache defined with `use …, adapter: …`: the adapters that keep entries on one node. */
  readonly localAdapters?: readonly string[];
  readonly packages?: Packages;
  /** Maps a function that never existed, or was removed, to advice on what to call instead. */
  readonly instead?: Readonly<Record<string, string>>;
  readonly replacements?: Replacements;
  /** Maps a library module to the naming convention of project modules that have its functions: `Ecto.Repo` to `/Repo$/`. */
  readonly usualNames?: Readonly<Record<string, RegExp>>;
  readonly behaviours?: Behaviours;
  /** Maps a callback to the parameter that carries external input. If `key` is set, the input is that field of the parameter. */
  readonly inputs?: Readonly<Record<string, { index: number; from: 'socket' | 'request' | 'queue'; key?: string }>>;
  /** Modules whose functions are treated as free of side effects. Summaries omit calls to them. */
  readonly pureModules?: readonly string[];
  /** Stores that have a dedicated rule for lost updates. */
  readonly storesWithOwnRule?: readonly string[];
  /**
   * Plugs and children that can store sessions on one node. Sessions count as node-local if the `store:` option equals `store`, or if none
   * of the options or settings listed in `unless` is set. `below` is the config key that those settings are nested under.
   */
  readonly sessions?: Readonly<Record<string, SessionStore>>;
}

export interface SessionStore {
  readonly advice: string;
  readonly store?: string;
  readonly unless?: readonly string[];
  readonly below?: string;
  /** For a child that holds sessions once the setting `chosenBy` names it, and shares them only with the nodes in its option `option`. */
  readonly peers?: { readonly chosenBy: string; readonly option: string };
}
