/** What the rest of the lab sees of the scratch databases. */

/** The rows and sequences of each scratch database, by `Scratch.id`. Plain data, valid in any run with the same migrations. */
export type Snapshot = Readonly<Record<string, string>>;

/** Column values as text: JSON for arrays and composite values, `null` for NULL. */
export type Row = Readonly<Record<string, string | null>>;

export interface Table {
  /** The key in `rows()`: `items`; `audit.events` outside the schema `public`; with several databases, `Shop.Repo:items`. */
  readonly name: string;
  readonly primaryKey: readonly string[];
  readonly foreignKeys: readonly { readonly columns: readonly string[]; readonly table: string }[];
}

/** One scratch database. Repos that are configured for the same database share it. */
export interface Scratch {
  /** The first of its Repos, such as `Shop.Repo`. */
  readonly id: string;
  readonly repos: readonly string[];
  /** Its name on the server. */
  readonly name: string;
  /** A query without parameters that returns one text value, this database's part of a `Snapshot`. It also works in a sandboxed test. */
  readonly snapshotQuery: string;
}

export interface Database {
  readonly scratches: readonly Scratch[];
  /** Without the table of migration versions. */
  readonly tables: readonly Table[];
  /** The state after the migrations, with the rows that they wrote. */
  readonly initial: Snapshot;
  /** Also picks up tables that were created since the last snapshot. */
  snapshot(): Promise<Snapshot>;
  /** Replaces all rows and sequences, without firing triggers. A database that the snapshot lacks gets its initial state. */
  restore(snapshot: Snapshot): Promise<void>;
  /** The committed rows of each table that has any, in no particular order. */
  rows(): Promise<Readonly<Record<string, readonly Row[]>>>;
  /** How many connections to the scratch databases wait for a lock that another connection holds. */
  lockWaits(): Promise<number>;
}
