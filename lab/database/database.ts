/** The interface through which the rest of the lab uses the scratch databases. */

/**
 * The serialized state of each scratch database, by `Scratch.id`: rows, sequences and objects created after the migrations. Valid in any
 * run with the same migrations.
 */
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

/** The columns of each table, in order. A generated column is `null`. */
export type Columns = Readonly<Record<string, readonly (Column | null)[]>>;

export interface Column {
  readonly name: string;
  /** The SQL type, or the base type for a domain. In SQLite, the type of the column's field in an Ecto schema, or empty. */
  readonly type: string;
  /** The names of the unique indexes that include the column. Omits a single-column primary key, and in SQLite any primary key. */
  readonly unique?: readonly string[];
}

/** A schema, or a table in it, that was created after the migrations. */
export interface CreatedObject {
  readonly schema: string;
  readonly table: string | null;
}

/** A relation that the application can write to, but that the lab neither compares nor restores. */
export interface UncomparedTable {
  readonly name: string;
  /** Such as `materialized view`. */
  readonly kind: string;
  /** A token that changes when the table is written to. `undefined` for a foreign, virtual or unreadable table. */
  readonly version: string | undefined;
}

/** One scratch database. Repos that are configured for the same database share it. */
export interface Scratch {
  /** The name of the first Repo that uses the database, such as `Shop.Repo`. */
  readonly id: string;
  readonly repos: readonly string[];
  /** The database name in PostgreSQL, or the file path in SQLite. */
  readonly name: string;
  /**
   * A query without parameters that returns this database's entry of a `Snapshot` as one text value. Also works in a sandboxed test. In
   * SQLite it returns the SQL of such a query, which must be run in turn.
   */
  readonly snapshotQuery: string;
}

export interface Database {
  readonly scratches: readonly Scratch[];
  /** True for SQLite, where the database belongs to one node and has one writer at a time. */
  readonly isEmbedded: boolean;
  /** The tables that the lab compares, which excludes the table of migration versions. `rows`, `restore` and `adopt` refresh the list. */
  readonly tables: readonly Table[];
  /** The schemas and tables created after the migrations, oldest first. Refreshed together with `tables`. */
  readonly created: readonly CreatedObject[];
  /** The state after the migrations, with the rows that they wrote. A `Lab.twin` takes this state from the original lab. */
  readonly initial: Snapshot;
  snapshot(): Promise<Snapshot>;
  /**
   * Replaces all rows and sequences without firing triggers, and drops or recreates objects added after the migrations. A database missing
   * from the snapshot gets its initial state. If `droppedTypes` is true, the application's prepared statements may fail.
   */
  restore(snapshot: Snapshot): Promise<{ readonly droppedTypes: boolean }>;
  /**
   * Runs the migration `up` on the initial rows. The objects that it adds, such as an index, survive every `restore`. Returns a function
   * that reverts it by running `down`. If `down` fails, the next `restore` drops the objects.
   */
  extend(up: () => Promise<unknown>, down: () => Promise<unknown>): Promise<() => Promise<void>>;
  /**
   * Gives each id sequence of the migrations its own block of `idRange`. Call it after the application and the test helper have started:
   * their seeds may rely on the ids of a new database.
   */
  moveIds(): Promise<void>;
  /** Gives the id sequences created after the migrations their own blocks of `idRange`, so that the lab can recognise their ids. */
  adopt(): Promise<void>;
  /** Returns the columns by `Scratch.id`, then by table name as written in a snapshot. */
  columns(): Promise<Readonly<Record<string, Columns>>>;
  uncompared(): Promise<readonly UncomparedTable[]>;
  /** The committed rows of each table that has any, in no particular order. */
  rows(): Promise<Readonly<Record<string, readonly Row[]>>>;
  /** How many connections to the scratch databases wait for a lock that another connection holds. */
  lockWaits(): Promise<number>;
}
