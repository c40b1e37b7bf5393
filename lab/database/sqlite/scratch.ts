/** Reads and restores the contents of one SQLite scratch file. */
import type { ScratchAdapter } from '../adapter';
import type { Columns, CreatedObject, Row, Scratch, Table, UncomparedTable } from '../database';
import { withIdsInRange } from '../unmoved-ids';
import {
  type Catalog,
  catalogQuery,
  type FileContents,
  hasMovableCounter,
  idRangesScript,
  restoreScript,
  rowid,
  schemaVersionQuery,
  snapshotQuery,
  storesOwnRows,
  uniqueColumnsQuery,
} from './sql';
import { literalsOf, literalToRowValue } from './values';

/** A field of one of the application's Ecto schemas. */
export interface Field {
  readonly table: string;
  readonly column: string;
  readonly type: string;
}

export interface OpenFile extends Omit<Scratch, 'snapshotQuery'> {
  readonly versionsTables: readonly string[];
  readonly fields: readonly Field[];
  /** Returns the one value of a query. */
  query(sql: string): Promise<string>;
  /** Runs statements in one transaction. */
  execute(sql: string): Promise<unknown>;
}

export class ScratchFile implements ScratchAdapter {
  readonly scratch: Scratch;
  /** The cached catalog. `rows`, `restore` and `moveIds` refresh it. */
  #catalog: Catalog;
  /** The schema version at the time `#catalog` was read. */
  #version: string | undefined;
  #moved: ReadonlySet<string> = new Set();
  readonly #types: ReadonlyMap<string, string>;

  private constructor(
    private readonly file: OpenFile,
    private readonly migrated: Catalog,
  ) {
    const { id, repos, name, versionsTables, fields } = file;
    this.scratch = { id, repos, name, snapshotQuery: snapshotQuery(migrated, versionsTables) };
    this.#catalog = migrated;
    this.#types = new Map(fields.map(({ table, column, type }) => [`${table}.${column}`, type]));
  }

  /** Records the current schema as the migrated one, so call it right after the migrations. */
  static async open(file: OpenFile): Promise<ScratchFile> {
    return new ScratchFile(file, JSON.parse(await file.query(catalogQuery)));
  }

  get tables(): readonly Table[] {
    return this.#compared;
  }

  get #compared(): Catalog['tables'] {
    return this.#catalog.tables.filter((table) => storesOwnRows(table) && !this.file.versionsTables.includes(table.name));
  }

  get created(): readonly CreatedObject[] {
    return this.#catalog.tables.filter(({ name }) => !this.#isMigrated(name)).map(({ name }) => ({ schema: 'main', table: name }));
  }

  #isMigrated(table: string): boolean {
    return this.migrated.tables.some(({ name }) => name === table);
  }

  async moveIds(which: 'migrated' | 'added', first: number): Promise<number> {
    await this.#refresh();
    const all = this.#compared.filter(hasMovableCounter).map(({ name }) => name);
    const chosen = all.filter((name) => this.#isMigrated(name) === (which === 'migrated'));
    if (chosen.length > 0) await this.file.execute(idRangesScript(chosen, first));
    this.#moved = new Set(all);
    return first + chosen.length;
  }

  async snapshot(): Promise<string> {
    return this.file.query(await this.file.query(this.scratch.snapshotQuery));
  }

  async restore(snapshot: string): Promise<boolean> {
    await this.#refresh();
    await this.file.execute(restoreScript(this.#catalog, this.migrated, JSON.parse(snapshot)));
    await this.#refresh();
    return false;
  }

  withSchemaOf(snapshot: string, extended: string): string {
    const [own, other]: [FileContents, FileContents] = [JSON.parse(snapshot), JSON.parse(extended)];
    const versions = Object.entries(other.tables).filter(([table]) => other.versionsTables.includes(table));
    return JSON.stringify({
      ...own,
      tables: { ...own.tables, ...Object.fromEntries(versions) },
      columns: { ...other.columns, ...own.columns },
      added: [...other.added.filter(({ name }) => !own.added.some((object) => object.name === name)), ...own.added],
    });
  }

  async rows(): Promise<ReadonlyMap<string, readonly Row[]>> {
    await this.#refresh();
    const contents: FileContents = JSON.parse(await this.snapshot());
    const tables = this.#compared;
    const unmoved = tables.filter(({ name, isNumbered }) => isNumbered && !this.#moved.has(name)).map(({ name }) => name);
    const all = new Map<string, readonly Row[]>();
    for (const table of tables.filter(({ name }) => Object.hasOwn(contents.tables, name))) {
      const columns = (contents.columns[table.name] ?? []).map((name, index) => ({ name, index, type: this.#typeOf(table.name, name) }));
      const compared = columns.filter(({ name }) => name !== rowid);
      const rows = (contents.tables[table.name] ?? [])
        .map(literalsOf)
        .map(
          (values): Row =>
            Object.fromEntries(compared.map(({ name, index, type }) => [name, literalToRowValue(values[index] ?? 'NULL', type)])),
        );
      all.set(table.name, withIdsInRange(table, rows, unmoved));
    }
    return all;
  }

  async columns(): Promise<Columns> {
    const indexed: readonly (readonly [table: string, column: string, index: string])[] = JSON.parse(
      await this.file.query(uniqueColumnsQuery),
    );
    const typed = (table: string, names: readonly string[]) =>
      names.map((name) => {
        const unique = indexed.flatMap(([of, column, index]) => (of === table && column === name ? index : []));
        return { name, type: this.#typeOf(table, name), ...(unique.length > 0 && { unique }) };
      });
    return Object.fromEntries(this.migrated.tables.map(({ name, columns }) => [name, typed(name, columns)]));
  }

  #typeOf(table: string, column: string): string {
    return this.#types.get(`${table}.${column}`) ?? '';
  }

  async uncompared(): Promise<readonly UncomparedTable[]> {
    const opaque = this.#catalog.tables.filter(({ kind }) => kind === 'opaque');
    return opaque.map(({ name }) => ({ name, kind: 'virtual table without rows of its own', version: undefined }));
  }

  /** Always 0: the node itself tracks which processes wait for SQLite's write lock. */
  async lockWaits(): Promise<number> {
    return 0;
  }

  async #refresh(): Promise<void> {
    const version = await this.file.query(schemaVersionQuery);
    if (version !== this.#version) this.#catalog = JSON.parse(await this.file.query(catalogQuery));
    this.#version = version;
  }
}
