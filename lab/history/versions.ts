/** The two versions of a deploy. Types only. */
import type { Place } from './place';

/** `old` is the git ref of `--from`, and `new` the working tree. */
export type Version = 'old' | 'new';

/** A clause of `handle_call`, `handle_cast` or `handle_info` in one version. */
export interface Clause {
  readonly version: Version;
  /** As `Shop.Stock.handle_cast`. */
  readonly handler: string;
  /** What it matches, without the values: `{:sold, _, _}`. */
  readonly message: string;
  /** A digest of its pattern and guards. */
  readonly pattern: number;
  readonly place: Place;
  /** Where this version builds such a message. */
  readonly senders: readonly { readonly function: string; readonly place: Place }[];
}

export interface Deploy {
  /** Of the old version. */
  readonly commit: string;
  /** The lines of the migrations that only the new version has, without blank ones and comments. */
  readonly migrations: readonly { readonly place: Place; readonly text: string }[];
  /** Once the drill has ended, only those that the other version lacks. */
  readonly clauses?: readonly Clause[];
}
