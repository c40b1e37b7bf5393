/**
 * The observations from a failing `netsplit race` run that are needed to build a fix. They include names and source locations, but no row
 * values. Types only.
 */

export interface Evidence {
  /** The two calls of an interleaving, or the one that was killed. */
  readonly calls: readonly ObservedCall[];
  /** The tables that the calls query, and the tables that their foreign keys refer to. */
  readonly tables: Readonly<Record<string, ObservedTable>>;
  /** Whether the call was killed and retried. Its `steps` are then those of an uninterrupted run. */
  readonly isCrash: boolean;
  readonly isSqlite?: boolean;
}

export interface ObservedCall {
  /** The function, such as `Shop.buy/2`, or the source text if the call is a more complex expression. */
  readonly name: string;
  readonly steps: readonly ObservedStep[];
  /** Whether the call returns an error when it runs after the other call. */
  readonly isRefusedSecond: boolean;
  /** Whether, in a serial run, the call changes rows and returns an error. A fix must then not roll back on error. */
  readonly writesAndFails: boolean;
}

/** A frame in the user's code. `path` is relative to the project's root. */
export interface ObservedFrame {
  readonly path: string;
  readonly line: number;
}

export interface ObservedStep {
  /** `effect` is a side effect that a rollback cannot undo: a mail, a broadcast or a request to an external service. */
  readonly does: 'read' | 'lock' | 'insert' | 'update' | 'delete' | 'effect';
  /** The table that is written or selected from comes first. */
  readonly tables: readonly string[];
  /** Innermost first. */
  readonly stack: readonly ObservedFrame[];
  readonly isInTransaction: boolean;
  /** Set if the step runs before the call, to load the argument at `index`. `fields` are the fields of it that the call uses. */
  readonly argument?: { readonly index: number; readonly fields: readonly string[] };
  /** The `AND`-joined conditions in a read's `WHERE` clause. */
  readonly conditions?: readonly WhereCondition[];
  /** The query counts, sums or ranks the matching rows, so it is not a uniqueness check. */
  readonly expectsSeveral?: true;
  /** Marks the read at which the failure is reported, or after a crash, the writes that must be atomic. */
  readonly isBlamed?: true;
}

export type WhereCondition =
  /** A column is compared with one parameter, or with a list of them. */
  | { readonly test: 'parameter' | 'list'; readonly table: string; readonly column: string }
  /** A column is compared with a literal. `sql` is the whole test, such as `status = 'open'`. */
  | { readonly test: 'constant'; readonly table: string; readonly column: string; readonly sql: string }
  | { readonly test: 'other'; readonly table?: string; readonly column?: string };

export interface ObservedTable {
  /** The primary key, if it is a single column. */
  readonly key?: string;
  /** Maps each foreign key column to the table that it refers to. */
  readonly references: Readonly<Record<string, string>>;
  /** The columns whose values can be too long for an index. */
  readonly unbounded?: readonly string[];
  /** The columns that the calls changed in existing rows, each with its kind of value. */
  readonly changed: Readonly<Record<string, 'number' | 'time' | 'other'>>;
  /**
   * Set if both calls inserted a row. `columns` have equal values in the two rows. `earlier` lists sets of columns that are duplicated even
   * without a race: by an existing row, or in a serial run.
   */
  readonly twins?: { readonly columns: readonly string[]; readonly earlier: readonly (readonly string[])[] };
}

/** A function that leads to an edited one, such as `Shop.Cart.add/2`, with the place of its call. */
export interface Caller {
  readonly name: string;
  readonly path: string;
  readonly line: number;
  /** The caller that it calls. Undefined if it calls an edited function. */
  readonly through: string | undefined;
}
