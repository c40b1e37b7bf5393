/** What a failing run of `netsplit race` saw, as far as an edit needs it. It has names and places, and no value of a row. Types only. */

export interface Evidence {
  /** The two calls of an interleaving, or the one that was killed. */
  readonly calls: readonly SeenCall[];
  /** The tables that the calls name, and those that these refer to. */
  readonly tables: Readonly<Record<string, SeenTable>>;
  /** The call was killed and run again. Its steps are those of a whole run. */
  readonly isCrash: boolean;
  readonly isSqlite?: boolean;
}

export interface SeenCall {
  /** `Shop.buy/2`, or the source of a call that is no plain function call. */
  readonly name: string;
  readonly steps: readonly SeenStep[];
  /** It returns an error when it runs after the other call. */
  readonly isRefusedSecond: boolean;
  /** In a serial order it changes rows and returns an error, so an error must not roll it back. */
  readonly writesAndFails: boolean;
}

/** A frame in the user's code. `path` is relative to the project's root. */
export interface SeenFrame {
  readonly path: string;
  readonly line: number;
}

export interface SeenStep {
  /** `effect` is what no rollback undoes: a mail, a broadcast, a call of a provider. */
  readonly does: 'read' | 'lock' | 'insert' | 'update' | 'delete' | 'effect';
  /** The table that is written or selected from comes first. */
  readonly tables: readonly string[];
  /** Innermost first. */
  readonly stack: readonly SeenFrame[];
  readonly isInTransaction: boolean;
  /** The step loads this argument before the call, which uses these fields of it. */
  readonly argument?: { readonly index: number; readonly fields: readonly string[] };
  /** The parts of a read's `WHERE` that `AND` joins. */
  readonly conditions?: readonly Condition[];
  /** The query counts, sums or ranks the rows that match, so it is no check for uniqueness. */
  readonly expectsSeveral?: true;
  /** The read that the failure is reported at. After a crash: the writes that belong together. */
  readonly isBlamed?: true;
}

export type Condition =
  /** A column is compared with one parameter, or with a list of them. */
  | { readonly test: 'parameter' | 'list'; readonly table: string; readonly column: string }
  /** A column is compared with what the query has written out: `sql` is `status = 'open'`. */
  | { readonly test: 'constant'; readonly table: string; readonly column: string; readonly sql: string }
  | { readonly test: 'other'; readonly table?: string; readonly column?: string };

export interface SeenTable {
  /** The primary key, where it is one column. */
  readonly key?: string;
  /** By column: the table that its foreign key refers to. */
  readonly references: Readonly<Record<string, string>>;
  /** The columns whose values can be too long for an index. */
  readonly unbounded?: readonly string[];
  /** The columns that the calls changed in rows that were there. */
  readonly changed: Readonly<Record<string, 'number' | 'time' | 'other'>>;
  /** Both calls inserted a row. These are the columns in which the two agree, and those shared without a race: with an earlier row, or in a serial order. */
  readonly twins?: { readonly columns: readonly string[]; readonly earlier: readonly (readonly string[])[] };
}
