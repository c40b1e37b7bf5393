/** Reads and restores the contents of one PostgreSQL scratch database. */
import { LabError } from '../../error';
import type { ScratchAdapter } from '../adapter';
import type { Columns, CreatedObject, Row, Scratch, Table, UncomparedTable } from '../database';
import { withIdsInRange } from '../unmoved-ids';
import { type Additions, additionsSql, createStatement, dropStatement, oidWatermarkQuery, subtractAdditions } from './additions';
import { type Catalog, type CatalogTable, catalogQuery, columnsQuery, validateObanConstraintsSql } from './catalog';
import { doBlock, literal, plpgsqlBody } from './quote';
import {
  additionsFunction,
  additionsQuery,
  changesQuery,
  fingerprintQuery,
  idRangesStatement,
  type MigratedState,
  mayHaveAdditionsQuery,
  type PostgresSnapshot,
  restoreStatements,
  rowsQuery,
  snapshotQuery,
  versionsSql,
} from './sql';

/** Runs a statement and returns the first column of its rows. On failure, `advice` is prepended to the server's message. */
export type Query = (sql: string, advice?: string) => Promise<readonly string[]>;

export interface ScratchConnection extends Omit<Scratch, 'snapshotQuery'> {
  readonly versionsTables: readonly string[];
  readonly query: Query;
  /** Runs a statement on the server's maintenance database. */
  readonly queryServer: Query;
}

const idSequences = ({ sequences }: Catalog) => sequences.filter(({ isId }) => isId).map(({ sql }) => sql);

const tableOf = ({ name, primaryKey, foreignKeys, unbounded }: CatalogTable): Table => ({
  name,
  primaryKey: primaryKey ?? [],
  foreignKeys: foreignKeys ?? [],
  ...(unbounded && { unbounded }),
});

export class ScratchDatabase implements ScratchAdapter {
  /** The cached catalog. `rows`, `snapshot`, `restore` and `moveIds` refresh it. */
  catalog: Catalog;
  readonly scratch: Scratch;
  /** The hash of the added objects at the time `catalog` was read. */
  #fingerprint = '';
  /** The cache key of the stored function `netsplit_restore`: the `#fingerprint` and the snapshot from which it was generated. */
  #restores = '';
  #moved: ReadonlySet<string> = new Set();
  readonly #prepared = new Map<string, string>();

  private constructor(
    readonly connected: ScratchConnection,
    private readonly migrated: MigratedState,
  ) {
    this.catalog = migrated.catalog;
    const { id, repos, name } = connected;
    this.scratch = { id, repos, name, snapshotQuery: snapshotQuery(migrated) };
  }

  /** Records the current schema as the migrated one, so call it right after the migrations. */
  static async open(connected: ScratchConnection): Promise<ScratchDatabase> {
    await connected.query(validateObanConstraintsSql);
    const [mark = '0'] = await connected.query(oidWatermarkQuery);
    const catalog = await readCatalog(connected, mark);
    const [found = '{}'] = await connected.query(`SELECT coalesce(${versionsSql(catalog.versions)}, '{}')::text`);
    const versions = { ...Object.fromEntries(catalog.versions.map((sql) => [sql, []])), ...JSON.parse(found) };
    const [schema] = await connected.query(`SELECT quote_ident(coalesce(current_schema(), 'public'))`);
    const signature = `${schema}.netsplit_additions()`;
    // Fall back to inline SQL, because the user may lack the privilege to create a function in that schema.
    const additions = await connected.query(additionsFunction(signature, mark)).then(
      () => signature,
      () => additionsSql(mark),
    );
    return new ScratchDatabase(connected, { catalog, mark, versions, additions });
  }

  get tables(): readonly Table[] {
    return this.catalog.tables.map(tableOf);
  }

  get created(): readonly CreatedObject[] {
    return this.catalog.created;
  }

  async moveIds(which: 'migrated' | 'added', first: number): Promise<number> {
    await this.#refresh();
    const [all, migrated] = [idSequences(this.catalog), new Set(idSequences(this.migrated.catalog))];
    const chosen = all.filter((sql) => migrated.has(sql) === (which === 'migrated'));
    if (chosen.length > 0) await this.connected.query(idRangesStatement(chosen, first));
    this.#moved = new Set(all);
    return first + chosen.length;
  }

  async snapshot(): Promise<string> {
    await this.#refresh();
    return (await this.connected.query(this.scratch.snapshotQuery))[0] ?? '{}';
  }

  async restore(snapshot: string): Promise<boolean> {
    const { id, query } = this.connected;
    const wanted: PostgresSnapshot = JSON.parse(snapshot);
    await this.#refresh();
    const present: Additions = this.#fingerprint === '' ? {} : JSON.parse(await this.#run('additions', additionsQuery(this.migrated)));
    const [surplus, missing] = [subtractAdditions(present, wanted), subtractAdditions(wanted, present)];
    const advice = `cannot create again what was added to the scratch database of ${id} after its migrations. Create it in a migration.`;
    const unknown = missing.find(({ create }) => !create || create.includes(null));
    if (unknown) throw new LabError(`${advice}\n\n    ${unknown.drop.replace(/^DROP (.*) IF EXISTS (.*) CASCADE$/s, '$1 $2')}`);
    if (surplus.length > 0) await query(dropStatement(surplus), this.#cannotRestore);
    // Create all wanted objects, not just the `missing` ones: the drop above may have cascaded to others.
    if (wanted.additions && surplus.length + missing.length > 0) await query(createStatement(wanted), advice);
    if (surplus.length + missing.length > 0) await this.#refresh();
    // Use a stored function, which caches its query plans: a scenario restores the same rows before each schedule.
    if (this.#restores !== this.#fingerprint + snapshot) {
      const code = literal(plpgsqlBody(restoreStatements(this.catalog, this.migrated, wanted)));
      await query(`CREATE OR REPLACE FUNCTION pg_temp.netsplit_restore() RETURNS void LANGUAGE plpgsql AS ${code}`, this.#cannotRestore);
      this.#restores = this.#fingerprint + snapshot;
    }
    await query('SELECT pg_temp.netsplit_restore()::text', this.#cannotRestore);
    return surplus.some(({ kind }) => kind === 'type' || kind === 'extension');
  }

  withSchemaOf(snapshot: string, extended: string): string {
    const [own, other]: [PostgresSnapshot, PostgresSnapshot] = [JSON.parse(snapshot), JSON.parse(extended)];
    const versions = Object.keys(this.migrated.versions).map((table) => [
      table,
      [own, other].flatMap((each) => each.versions?.[table] ?? []),
    ]);
    const additions = [...(own.additions ?? []), ...subtractAdditions(other, own)];
    return JSON.stringify({ ...own, additions, versions: Object.fromEntries(versions) });
  }

  get #cannotRestore(): string {
    return (
      `cannot restore the scratch database of ${this.connected.id} between schedules. ` +
      "The Repo's user must own the tables, their rows must satisfy their constraints, and only a migration may alter or drop the tables of the migrations."
    );
  }

  /** Returns the rows by `CatalogTable.name`. */
  async rows(): Promise<ReadonlyMap<string, readonly Row[]>> {
    await this.#refresh();
    const { tables } = this.catalog;
    const found: Record<string, readonly Row[]> = JSON.parse(await this.#run('rows', rowsQuery(this.catalog)));
    const unmoved = tables.filter(({ serial }) => serial !== null && !this.#moved.has(serial)).map(({ name }) => name);
    const all = new Map<string, readonly Row[]>();
    for (const table of tables) {
      const rows = found[table.sql];
      if (rows) all.set(table.name, (all.get(table.name) ?? []).concat(withIdsInRange(tableOf(table), rows, unmoved)));
    }
    return all;
  }

  async columns(): Promise<Columns> {
    return JSON.parse((await this.connected.query(columnsQuery))[0] ?? '{}');
  }

  async uncompared(): Promise<readonly UncomparedTable[]> {
    const changes: Record<string, string> = JSON.parse(await this.#run('changes', changesQuery(this.catalog)));
    return this.catalog.uncompared.map(({ name, kind }) => ({ name, kind, version: changes[name] }));
  }

  async lockWaits(): Promise<number> {
    const { name, queryServer } = this.connected;
    const waiting = await queryServer(`
      SELECT DISTINCT pid::text FROM pg_locks JOIN pg_stat_activity USING (pid)
      WHERE NOT granted AND datname = ${literal(name)} AND usename IS NOT NULL AND cardinality(pg_blocking_pids(pid)) > 0`);
    return waiting.length;
  }

  /** Runs `sql` as a prepared statement. These queries run for each schedule, and take longer to plan than to execute. */
  async #run(name: string, sql: string): Promise<string> {
    const { query } = this.connected;
    if (this.#prepared.get(name) !== sql) {
      if (this.#prepared.delete(name)) await query(`DEALLOCATE netsplit_${name}`);
      await query(`PREPARE netsplit_${name} AS ${sql}`, this.#cannotRestore);
      this.#prepared.set(name, sql);
    }
    return (await query(`EXECUTE netsplit_${name}`, this.#cannotRestore))[0] ?? '';
  }

  async #refresh(): Promise<void> {
    const { mark, catalog } = this.migrated;
    if (this.#fingerprint === '' && (await this.#run('may_have_additions', mayHaveAdditionsQuery(mark))) === 'false') return;
    const fingerprint = await this.#run('fingerprint', fingerprintQuery(mark));
    if (fingerprint === this.#fingerprint) return;
    this.catalog = fingerprint === '' ? catalog : await readCatalog(this.connected, mark);
    this.#fingerprint = fingerprint;
  }
}

async function readCatalog({ id, query, versionsTables }: ScratchConnection, mark: string): Promise<Catalog> {
  const catalog: Catalog = JSON.parse((await query(catalogQuery(versionsTables, mark)))[0] ?? '');
  const hidden = catalog.tables.find(({ restricted }) => restricted);
  if (hidden)
    throw new LabError(
      `row-level security hides rows of ${hidden.name} from the user of ${id}, so the lab cannot compare or restore them. ` +
        'Use a database user with BYPASSRLS.',
    );
  if (catalog.repairs.length > 0)
    await query(
      doBlock(catalog.repairs),
      `the user of ${id} does not own all tables and publications of the scratch database. Use their owner.`,
    );
  return catalog;
}
