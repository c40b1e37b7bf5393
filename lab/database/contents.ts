/** Reads and replaces what the scratch databases hold. */
import { LabError } from '../error';
import type { Database, Row, Scratch, Snapshot, Table } from './database';
import { type Catalog, catalogQuery, idRangesStatement, literal, restoreStatement, rowsQuery, snapshotQuery } from './sql';

/** Runs a statement and returns the first column of its rows. */
export type Query = (sql: string) => Promise<readonly string[]>;

export interface Connected extends Omit<Scratch, 'snapshotQuery'> {
  readonly versionsTables: readonly string[];
  readonly query: Query;
  /** On the server's maintenance database. */
  readonly queryServer: Query;
}

export class ScratchDatabases implements Database {
  readonly #parts: { readonly database: Connected; catalog: Catalog; isPrepared?: boolean }[];
  initial: Snapshot = {};

  private constructor(databases: readonly Connected[]) {
    this.#parts = databases.map((database) => ({ database, catalog: { tables: [], sequences: [] } }));
  }

  /** Call it after the migrations. */
  static async open(databases: readonly Connected[]): Promise<Database> {
    const opened = new ScratchDatabases(databases);
    await opened.#readCatalogs();
    let ranges = 0;
    for (const { database, catalog } of opened.#parts) {
      await database.query(idRangesStatement(catalog, ranges));
      ranges += catalog.sequences.filter(({ isId }) => isId).length;
    }
    opened.initial = await opened.snapshot();
    return opened;
  }

  get scratches(): readonly Scratch[] {
    return this.#parts.map(({ database: { id, repos, name }, catalog }) => ({ id, repos, name, snapshotQuery: snapshotQuery(catalog) }));
  }

  get tables(): readonly Table[] {
    const tables = this.#parts.flatMap(({ database, catalog }) =>
      catalog.tables.map(({ name, primaryKey, foreignKeys }) => ({
        name: this.#qualified(database, name),
        primaryKey: primaryKey ?? [],
        foreignKeys: (foreignKeys ?? []).map(({ columns, table }) => ({ columns, table: this.#qualified(database, table) })),
      })),
    );
    return [...new Map(tables.map((table) => [table.name, table])).values()];
  }

  async snapshot(): Promise<Snapshot> {
    await this.#readCatalogs();
    const entries = this.#parts.map(async ({ database, catalog }) => [database.id, (await database.query(snapshotQuery(catalog)))[0]]);
    return Object.fromEntries(await Promise.all(entries));
  }

  async restore(snapshot: Snapshot): Promise<void> {
    for (const { database, catalog } of this.#parts)
      await database.query(restoreStatement(catalog, snapshot[database.id] ?? this.initial[database.id] ?? '{}'));
  }

  async rows(): Promise<Readonly<Record<string, readonly Row[]>>> {
    const all = new Map<string, readonly Row[]>();
    for (const { database, catalog } of this.#parts) {
      const found: Record<string, readonly Row[]> = JSON.parse((await database.query('EXECUTE netsplit_rows'))[0] ?? '{}');
      for (const table of catalog.tables) {
        const [name, rows] = [this.#qualified(database, table.name), found[table.sql]];
        if (rows) all.set(name, (all.get(name) ?? []).concat(rows));
      }
    }
    return Object.fromEntries(all);
  }

  async lockWaits(): Promise<number> {
    let count = 0;
    for (const { database } of this.#parts) {
      const waiting = await database.queryServer(`
        SELECT DISTINCT pid::text FROM pg_locks JOIN pg_stat_activity USING (pid)
        WHERE NOT granted AND datname = ${literal(database.name)} AND usename IS NOT NULL AND cardinality(pg_blocking_pids(pid)) > 0`);
      count += waiting.length;
    }
    return count;
  }

  #qualified({ id }: Connected, table: string): string {
    return this.#parts.length > 1 ? `${id}:${table}` : table;
  }

  async #readCatalogs(): Promise<void> {
    for (const part of this.#parts) {
      const [json = ''] = await part.database.query(catalogQuery(part.database.versionsTables));
      part.catalog = JSON.parse(json);
      // The rows are read after each schedule, and planning that query takes longer than running it.
      if (part.isPrepared) await part.database.query('DEALLOCATE netsplit_rows');
      await part.database.query(`PREPARE netsplit_rows AS ${rowsQuery(part.catalog)}`);
      part.isPrepared = true;
      const hidden = part.catalog.tables.find(({ restricted }) => restricted);
      if (hidden)
        throw new LabError(
          `row-level security hides rows of ${hidden.name} from the user of ${part.database.id}, so the lab cannot compare or restore them. ` +
            'Use a database user with BYPASSRLS.',
        );
    }
  }
}
