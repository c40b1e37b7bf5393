/** The statements that read and replace the contents of a scratch file. They need SQLite 3.38. */
import { idRange } from '../../history/ids';
import { columnAsLiteralSql, identifier, literal } from './values';

/** A table, index, view or trigger. */
export interface SchemaObject {
  readonly type: string;
  readonly name: string;
  readonly sql: string;
}

/**
 * `table` is an ordinary table. A virtual table is `stored` if its rows are in the file, `derived` if it indexes another table, and
 * otherwise `opaque`.
 */
type TableKind = 'table' | 'stored' | 'derived' | 'opaque';

export interface FileContents {
  readonly dialect: 'sqlite';
  /** The rows of each non-empty table. A row is a comma-separated list of SQL literals: see `literalsOf`. */
  readonly tables: Readonly<Record<string, readonly string[]>>;
  /** The column names for the rows in `tables`, by table. Excludes generated columns. */
  readonly columns: Readonly<Record<string, readonly string[]>>;
  /** The last id of each table with AUTOINCREMENT; absent if no such table was ever created. */
  readonly counters?: Readonly<Record<string, string>>;
  readonly virtual: Readonly<Record<string, TableKind>>;
  /** The tables of migration versions. */
  readonly versionsTables: readonly string[];
  readonly hasTriggers: boolean;
  /** The objects created after the migrations, oldest first. */
  readonly added: readonly SchemaObject[];
}

export interface Catalog {
  readonly objects: readonly SchemaObject[];
  readonly tables: readonly {
    readonly name: string;
    readonly kind: TableKind;
    readonly sql: string;
    /** Whether the table has an `INTEGER PRIMARY KEY`, which SQLite numbers automatically. */
    readonly isNumbered: boolean;
    readonly columns: readonly string[];
    readonly primaryKey: readonly string[];
    readonly foreignKeys: readonly { readonly columns: readonly string[]; readonly table: string }[];
  }[];
  readonly hasCounters: boolean;
}

/**
 * The name of SQLite's implicit row id. Full-text indexes refer to it, so if the file has a virtual table, snapshots save it for tables in
 * which it is not already the primary key. It is never compared.
 */
export const rowid = '_rowid_';

const jsonBooleanSql = (condition: string) => `json(iif(${condition}, 'true', 'false'))`;
const schemaObjectExistsSql = (condition: string) => `EXISTS (SELECT 1 FROM sqlite_master WHERE ${condition})`;
const hasCountersSql = schemaObjectExistsSql("name = 'sqlite_sequence'");

/** CTEs that list the schema, except SQLite's internal tables and the shadow tables of virtual tables. */
const schemaCtes = `
  listed AS MATERIALIZED (SELECT name, type, wr FROM pragma_table_list WHERE schema = 'main'),
  objects AS MATERIALIZED (SELECT type, name, sql FROM sqlite_master
    WHERE name NOT GLOB 'sqlite_*' AND tbl_name NOT IN (SELECT name FROM listed WHERE type = 'shadow') ORDER BY rowid),
  tables AS MATERIALIZED (SELECT t.name, sql, wr, CASE WHEN t.type = 'table' THEN 'table'
      WHEN replace(sql, ' ', '') LIKE '%content=''''%' OR replace(sql, ' ', '') LIKE '%content=""%'
        OR NOT EXISTS (SELECT 1 FROM listed s WHERE s.type = 'shadow' AND instr(s.name, t.name || '_') = 1) THEN 'opaque'
      WHEN replace(sql, ' ', '') LIKE '%content=%' THEN 'derived' ELSE 'stored' END AS kind
    FROM objects o JOIN listed t ON t.name = o.name WHERE o.type = 'table')`;

const schemaObjectsSql = (condition: string) =>
  `json((SELECT json_group_array(json_object('type', type, 'name', name, 'sql', sql)) FROM objects WHERE ${condition}))`;

const hasIntegerKeySql = `NOT wr AND (SELECT upper(group_concat(type)) FROM pragma_table_info(t.name) WHERE pk) IS 'INTEGER'`;

/** A query that returns a `Catalog` as JSON. */
export const catalogQuery = `
  WITH ${schemaCtes}
  SELECT json_object('objects', ${schemaObjectsSql('1')}, 'hasCounters', ${jsonBooleanSql(hasCountersSql)}, 'tables', json((
    SELECT json_group_array(json_object('name', name, 'kind', kind, 'sql', sql, 'isNumbered', ${jsonBooleanSql(`kind = 'table' AND ${hasIntegerKeySql}`)},
      'columns', json(iif(kind = 'opaque', '[]', (SELECT json_group_array(name) FROM pragma_table_info(t.name)))),
      'primaryKey', json(iif(kind <> 'table', '[]', (SELECT json_group_array(name) FROM (SELECT name FROM pragma_table_info(t.name) WHERE pk ORDER BY pk)))),
      'foreignKeys', json((SELECT json_group_array(json(reference)) FROM (
        SELECT json_object('columns', json_group_array("from"), 'table', coalesce((SELECT name FROM listed WHERE name = "table" COLLATE NOCASE), "table")) AS reference
        FROM pragma_foreign_key_list(t.name) GROUP BY id)))))
    FROM tables t)))`;

/** A query for a number that changes with every schema change. */
export const schemaVersionQuery = 'PRAGMA schema_version';

export const storesOwnRows = ({ kind }: Catalog['tables'][number]) => kind === 'table' || kind === 'stored';

/**
 * Builds a query that returns the SQL of a second query, which returns `FileContents` as JSON. Two steps are needed because SQLite has no
 * dynamic SQL, and a test may have created tables in an open transaction. The second query omits empty tables, because preparing it takes
 * most of its time.
 */
export function snapshotQuery(migrated: Catalog, versionsTables: readonly string[]): string {
  const empty = migrated.tables
    .filter(storesOwnRows)
    .map(({ name }) => `iif(EXISTS (SELECT 1 FROM ${identifier(name)}), '', ${literal(name)})`);
  const counters = ", '$.counters', json((SELECT json_group_object(name, CAST(seq AS TEXT)) FROM sqlite_sequence))";
  return `
  WITH ${schemaCtes},
    filled AS MATERIALIZED (SELECT * FROM tables WHERE kind IN ('table', 'stored') AND name NOT IN (${empty.join(', ')})),
    fields AS (
      SELECT name AS owner, '${rowid}' AS field FROM filled t WHERE EXISTS (SELECT 1 FROM listed WHERE type = 'virtual')
        AND iif(kind = 'table', NOT wr AND NOT (${hasIntegerKeySql}), sql LIKE '%using%fts%')
      UNION ALL SELECT t.name, c.name FROM filled t, pragma_table_info(t.name) c),
    parts AS MATERIALIZED (SELECT owner, json_group_array(field) AS names,
      group_concat(replace(${literal(columnAsLiteralSql)}, '@', printf('"%w"', field)), ' || '','' || ') AS expression FROM fields GROUP BY owner)
  SELECT 'SELECT json_set(' || quote(json_object('dialect', 'sqlite',
      'columns', json((SELECT json_group_object(owner, json(names)) FROM parts)),
      'virtual', json((SELECT json_group_object(name, kind) FROM tables WHERE kind <> 'table')),
      'versionsTables', json_array(${versionsTables.map(literal).join(', ')}),
      'hasTriggers', ${jsonBooleanSql(schemaObjectExistsSql("type = 'trigger'"))},
      'added', ${schemaObjectsSql(`name NOT IN (${migrated.objects.map(({ name }) => literal(name)).join(', ')})`)}))
    || iif(${hasCountersSql}, ${literal(counters)}, '')
    || ', ''$.tables'', json((SELECT json_group_object(column1, json(column2)) FROM (VALUES ('''', ''[]'')'
    || coalesce((SELECT group_concat(printf(', (%Q, (SELECT json_group_array(%s) FROM "%w" NOT INDEXED))', owner, expression, owner), '') FROM parts), '')
    || ') WHERE column2 <> ''[]'')))'`;
}

/**
 * Whether the table has an AUTOINCREMENT counter that the lab may advance into `idRange`. False if a CHECK seems to cap the key, since it
 * might reject such large ids.
 */
export function hasMovableCounter({ sql, isNumbered, primaryKey }: Catalog['tables'][number]): boolean {
  const text = sql.toLowerCase().replace(/["`\s]/g, '');
  const isLimited = ['=', '<', 'between', 'in('].some((operator) => text.includes(`check(${primaryKey[0]?.toLowerCase()}${operator}`));
  return isNumbered && /\bAUTOINCREMENT\b/i.test(sql) && !isLimited;
}

/**
 * Returns SQL that advances each table's counter to its own block of `idRange`, starting at block number `first`, while blocks remain. No
 * counter is moved backwards.
 */
export function idRangesScript(tables: readonly string[], first: number): string {
  return tables
    .map((table, index) => ({ name: literal(table), start: idRange.first + (first + index) * idRange.size }))
    .filter(({ start }) => start < idRange.end)
    .flatMap(({ name, start }) => [
      `INSERT INTO sqlite_sequence (name, seq) SELECT ${name}, 0 WHERE ${name} NOT IN (SELECT name FROM sqlite_sequence)`,
      `UPDATE sqlite_sequence SET seq = max(seq, ${start}) WHERE name = ${name}`,
    ])
    .join(';\n');
}

export const rebuildStatements = ({ virtual }: FileContents): readonly string[] =>
  Object.keys(virtual)
    .filter((name) => virtual[name] === 'derived')
    .map((name) => `INSERT INTO ${identifier(name)} (${identifier(name)}) VALUES ('rebuild')`);

const isTrigger = ({ type }: SchemaObject) => type === 'trigger';
const dropObjectSql = ({ type, name }: SchemaObject) => `DROP ${type.toUpperCase()} IF EXISTS ${identifier(name)}`;

/**
 * Returns the SQL that restores `wanted`. Run it with foreign keys off. SQLite cannot disable triggers, so they are dropped and recreated.
 */
export function restoreScript(present: Catalog, migrated: Catalog, wanted: FileContents): string {
  const known = new Set(migrated.objects.map(({ name }) => name));
  const added = present.objects.filter(({ name }) => !known.has(name));
  const isSame = JSON.stringify(added) === JSON.stringify(wanted.added);
  const inserts = Object.entries(wanted.tables).map(
    ([table, rows]) =>
      `INSERT INTO ${identifier(table)} (${wanted.columns[table]?.map(identifier).join(', ')}) VALUES (${rows.join('), (')})`,
  );
  const counters = Object.entries(wanted.counters ?? {}).map(([name, value]) => `(${literal(name)}, ${BigInt(value)})`);
  return [
    ...present.objects.filter(isTrigger).map(dropObjectSql),
    ...present.tables.filter(storesOwnRows).map(({ name }) => `DELETE FROM ${identifier(name)}`),
    ...(isSame
      ? []
      : [...added.reverse().map(dropObjectSql), ...wanted.added.filter((object) => !isTrigger(object)).map(({ sql }) => sql)]),
    ...inserts,
    ...rebuildStatements(wanted),
    ...(present.hasCounters || counters.length > 0 ? ['DELETE FROM sqlite_sequence'] : []),
    ...(counters.length > 0 ? [`INSERT INTO sqlite_sequence (name, seq) VALUES ${counters.join(', ')}`] : []),
    ...[...migrated.objects, ...wanted.added].filter(isTrigger).map(({ sql }) => sql),
  ].join('\n;\n');
}

/** A query that returns `[table, column, index]` as JSON for each column of a unique index, except primary keys. */
export const uniqueColumnsQuery = `SELECT json_group_array(json_array(t.name, c.name, i.name))
  FROM sqlite_master t, pragma_index_list(t.name) i, pragma_index_info(i.name) c WHERE t.type = 'table' AND i."unique" AND i.origin <> 'pk'`;
