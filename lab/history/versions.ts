/** The two versions of a deploy. Types only. */
import type { Place } from './place';

/** `old` is the git ref of `--from`, and `new` the working tree. */
export type Version = 'old' | 'new';

/** A clause of `handle_call`, `handle_cast` or `handle_info` in one version. */
export interface Clause {
  readonly version: Version;
  /** The callback's name, e.g. `Shop.Stock.handle_cast`. */
  readonly handler: string;
  /** The shape of the matched message, e.g. `{:sold, _, _}`. */
  readonly message: string;
  /** A hash of the clause's message pattern and guards, ignoring variable names. */
  readonly pattern: number;
  readonly place: Place;
  /** Up to eight places where this version builds a literal of that shape, and so presumably sends it. */
  readonly senders: readonly { readonly function: string; readonly place: Place }[];
}

export interface Deploy {
  /** The old version's commit hash. */
  readonly commit: string;
  /** The lines of the migrations that only the new version has, without blank ones and comments. */
  readonly migrations: readonly { readonly place: Place; readonly text: string }[];
  /** The handler clauses of both versions. When the drill ends, those that both share are removed. */
  readonly clauses?: readonly Clause[];
}
