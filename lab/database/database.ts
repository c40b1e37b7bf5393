/** What the rest of the lab sees of the scratch databases. */

/** The rows, the sequences and what was created after the migrations, of each scratch database, by `Scratch.id`. Plain data, valid in any run with the same migrations. */
export type Snapshot = Readonly<Record<string, string>>;

/** Column values as text: JSON for arrays and composite values, `null` for NULL. */
export type Row = Readonly<Record<string, string | null>>;

export interface Table {
  /** The key in `rows()`: `items`; `audit.events` outside the schema `public`; with several databases, `Shop.Repo:items`. */
  readonly name: string;
  readonly primaryKey: readonly string[];
  readonly foreignKeys: readonly { readonly columns: readonly string[]; readonly table: string }[];
  /** PostgreSQL: the columns whose values can exceed the 2,704 bytes of a B-tree entry. */
  readonly unbounded?: readonly string[];
}

/** The columns of each table, in order; `null` stands for a generated one. */
export type Columns = Readonly<Record<string, readonly (Column | null)[]>>;

export interface Column {
  readonly name: string;
  /** Of a domain, its base type. In SQLite, the type of its field in an Ecto schema, or empty. */
  readonly type: string;
  /** The unique indexes that include the column. The primary key may be missing. */
  readonly unique?: readonly string[];
}

/** A schema, or a table in it, that was created after the migrations. */
export interface Created {
  readonly schema: string;
  readonly table: string | null;
}

/** What can be written, but is neither compared nor restored. */
export interface Uncompared {
  readonly name: string;
  /** Such as `materialized view`. */
  readonly kind: string;
  /** It differs after a write. `undefined` if the table cannot be read. */
  readonly version: string | undefined;
}

/** One scratch database. Repos that are configured for the same database share it. */
export interface Scratch {
  /** The first of its Repos, such as `Shop.Repo`. */
  readonly id: string;
  readonly repos: readonly string[];
  /** Its name on the server, or its file. */
  readonly name: string;
  /** A query without parameters that returns one text value, this database's part of a `Snapshot`. It also works in a sandboxed test. In SQLite it returns the text of such a query. */
  readonly snapshotQuery: string;
}

export interface Database {
  readonly scratches: readonly Scratch[];
  /** SQLite: the database belongs to one node, and has one writer at a time. */
  readonly isEmbedded: boolean;
  /** As of the last `rows`, `restore` or `adopt`. Without the table of migration versions. */
  readonly tables: readonly Table[];
  /** Likewise. The oldest come first. */
  readonly created: readonly Created[];
  /** The state after the migrations, with the rows that they wrote. */
  readonly initial: Snapshot;
  snapshot(): Promise<Snapshot>;
  /**
   * Replaces all rows and sequences, without firing triggers, and drops or creates what was added after the migrations. A database that the snapshot
   * lacks gets its initial state. After `droppedTypes`, the statements that the application has prepared may fail.
   */
  restore(snapshot: Snapshot): Promise<{ readonly droppedTypes: boolean }>;
  /**
   * Runs `up` on the initial rows. What it adds to the schema, such as an index, stays through every `restore`.
   * Returns a function that takes it away again, with `down` if that succeeds.
   */
  extend(up: () => Promise<unknown>, down: () => Promise<unknown>): Promise<() => Promise<void>>;
  /** Gives id ranges to the tables that were created after the migrations. */
  adopt(): Promise<void>;
  /** By `Scratch.id`, and by the names that tables have in a snapshot. */
  columns(): Promise<Readonly<Record<string, Columns>>>;
  uncompared(): Promise<readonly Uncompared[]>;
  /** The committed rows of each table that has any, in no particular order. */
  rows(): Promise<Readonly<Record<string, readonly Row[]>>>;
  /** How many connections to the scratch databases wait for a lock that another connection holds. */
  lockWaits(): Promise<number>;
}
