/** What the file of a library may export. Types only. */
import type { Hover } from './hover';
import type { Behaviours, Functions, Packages, Replacements } from './library';
import type { PartKind } from './part';

/** What a file of this folder may export, beside a `Library`. `npm run generate` lists each file that exports one of these. */
export interface LibraryFile {
  readonly functions?: Functions;
  readonly hovers?: readonly Hover[];
  /** What a review shows. Local caches and remote calls are shown without this. */
  readonly parts?: readonly PartKind[];
  /** Of a cache that a module uses with an `adapter:`, those that keep the entries on one node. */
  readonly localAdapters?: readonly string[];
  readonly packages?: Packages;
  /** What to call in place of functions that many believe to exist, or that existed once. */
  readonly instead?: Readonly<Record<string, string>>;
  readonly replacements?: Replacements;
  /** By module of the library, what projects call their modules that have its functions. */
  readonly usualNames?: Readonly<Record<string, RegExp>>;
  readonly behaviours?: Behaviours;
  /** By callback, the parameter that comes from outside; with `key`, only that field of it. */
  readonly inputs?: Readonly<Record<string, { index: number; from: 'socket' | 'request' | 'queue'; key?: string }>>;
  /** Modules that only compute values. Summaries leave their calls out. */
  readonly pureModules?: readonly string[];
  /** Stores whose lost updates a rule of their own reports. */
  readonly storesWithOwnRule?: readonly string[];
  /** By plug or child, where it keeps sessions on one node: with this `store:`, or `unless` an option or setting (`below` a key) is there. */
  readonly sessions?: Readonly<Record<string, { advice: string; store?: string; unless?: readonly string[]; below?: string }>>;
}
