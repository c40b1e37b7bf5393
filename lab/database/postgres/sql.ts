/** The statements that read and replace the contents of a scratch database. The owner of the tables can run them all. */
import { idRange } from '../../history/ids';
import { type Additions, additionsSql, fingerprintSql, mayHaveAdditionsSql } from './additions';
import { type Catalog, relationsSql } from './catalog';
import { doBlock, literal } from './quote';

/** A parsed snapshot. Rows are in PostgreSQL's text format, which round-trips every type. A sequence is `[last_value, is_called]`. */
export interface PostgresSnapshot extends Additions {
  readonly tables: Readonly<Record<string, readonly string[]>> | null;
  readonly sequences: Readonly<Record<string, readonly [string, boolean]>> | null;
  /** The columns of each added table, quoted and in order. A generated column is `null`. */
  readonly columns?: Readonly<Record<string, readonly (string | null)[]>> | null;
  /** The versions of migrations that ran after the lab migrated the database, by versions table. */
  readonly versions?: Readonly<Record<string, readonly string[]>> | null;
}

/** A database as its migrations left it. */
export interface MigratedState {
  readonly catalog: Catalog;
  /** Objects with a higher OID were added after the migrations. */
  readonly mark: string;
  /** An SQL expression that lists the objects added after the migrations, as JSON for `Additions.additions`. */
  readonly additions: string;
  /** The applied migration versions, by versions table. */
  readonly versions: Readonly<Record<string, readonly string[]>>;
}

/** Dynamic SQL: an expression that runs the query text computed by the expression `query`, and yields its single value. */
const dynamicQuerySql = (query: string) => `convert_from(decode((xpath('/row/v/text()', query_to_xml(
  'SELECT encode(convert_to((' || ${query} || ')::text, ''UTF8''), ''hex'') AS v', false, true, '')))[1]::text, 'hex'), 'UTF8')`;

/**
 * Builds an SQL expression for a JSON object that maps each key to its query's result, omitting NULLs. `more` is a query for further
 * key-value rows.
 */
function jsonObjectSql(entries: readonly (readonly [key: string, query: string])[], more?: string): string {
  const values = entries.map(([key, query]) => `(${literal(key)}, (${query}))`).join(', ');
  const parts = [...(entries.length > 0 ? [`VALUES ${values}`] : []), ...(more ? [more] : [])];
  if (parts.length === 0) return 'NULL::json';
  return `(SELECT json_object_agg(k, v) FROM (${parts.join(' UNION ALL ')} OFFSET 0) entries (k, v) WHERE v IS NOT NULL)`;
}

const versionNotInSql = (versions: readonly string[]) => `version::text <> ALL (ARRAY[${versions.map(literal).join(', ')}]::text[])`;

/** An SQL expression for the migration versions in these tables, except the `known` ones, as JSON. */
export function versionsSql(tables: readonly string[], known: MigratedState['versions'] = {}): string {
  return jsonObjectSql(tables.map((sql) => [sql, `SELECT json_agg(version::text) FROM ${sql} WHERE ${versionNotInSql(known[sql] ?? [])}`]));
}

/**
 * Builds a query that returns `PostgresSnapshot` as JSON. The query looks up added objects when it runs, so it sees those of its own open
 * transaction.
 */
export function snapshotQuery({ catalog, mark, additions, versions }: MigratedState): string {
  const read = (role: string, all: readonly { readonly sql: string }[], query: (sql: string) => string) =>
    jsonObjectSql(
      all.map(({ sql }) => [sql, query(sql)]),
      `SELECT sql, ${dynamicQuerySql(`format(${literal(query('%s'))}, sql)`)}::json FROM added WHERE role = '${role}'`,
    );
  return `
  WITH added AS MATERIALIZED (${relationsSql([''], mark)} AND c.oid > ${mark})
  SELECT json_build_object(
    'tables', ${read('table', catalog.tables, (sql) => `SELECT json_agg(ROW(t.*)::text) FROM ONLY ${sql} t`)},
    'sequences', ${read('sequence', catalog.sequences, (sql) => `SELECT json_build_array(last_value::text, is_called) FROM ${sql}`)},
    'columns', (SELECT json_object_agg(sql, (SELECT json_agg(CASE WHEN attgenerated = '' THEN quote_ident(attname) END ORDER BY attnum)
      FROM pg_attribute WHERE attrelid = added.oid AND attnum > 0 AND NOT attisdropped)) FROM added WHERE role = 'table'),
    'versions', ${versionsSql(catalog.versions, versions)},
    'additions', CASE WHEN ${mayHaveAdditionsSql(mark)} THEN ${additions} END,
    'searchPath', current_setting('search_path'))::text`;
}

/**
 * Returns SQL that creates a function listing the added objects. If that listing were inlined in the snapshot query, every snapshot would
 * pay to initialize its large plan, even if nothing was added.
 */
export const additionsFunction = (signature: string, mark: string) =>
  doBlock([
    `CREATE FUNCTION ${signature} RETURNS json STABLE LANGUAGE plpgsql AS ${literal(`BEGIN RETURN ${additionsSql(mark)}; END`)}`,
    `GRANT EXECUTE ON FUNCTION ${signature} TO PUBLIC`,
  ]);

/** Builds a query that returns `Additions` as JSON. */
export const additionsQuery = ({ additions }: MigratedState) => `SELECT json_build_object('additions', ${additions})::text`;

export const mayHaveAdditionsQuery = (mark: string) => `SELECT ${mayHaveAdditionsSql(mark)}::text`;

export const fingerprintQuery = (mark: string) => `SELECT ${fingerprintSql(mark)}`;

/**
 * Converts row `t` to `jsonb`. Escapes of NUL and of surrogates become literal text, because `json` accepts NUL and unpaired surrogates and
 * `jsonb` does not.
 */
const rowAsJsonbSql = `regexp_replace(to_json(t.*)::text, ${literal(String.raw`(?<!\\)((?:\\\\)*)\\(?=u0000|u[dD][89a-fA-F])`)}, ${literal(String.raw`\1\\\\`)}, 'g')::jsonb`;

/** Builds a query that returns the rows as JSON, keyed by `CatalogTable.sql`. */
export function rowsQuery({ tables }: Catalog): string {
  const row = (hasJson: boolean) =>
    `(SELECT coalesce(json_object_agg(key, value), '{}') FROM jsonb_each_text(${hasJson ? rowAsJsonbSql : 'to_jsonb(t.*)'}))`;
  return `SELECT coalesce(${jsonObjectSql(tables.map(({ sql, hasJson }) => [sql, `SELECT json_agg(${row(hasJson)}) FROM ONLY ${sql} t`]))}, '{}')::text`;
}

/** Builds a query that returns a JSON object with the `UncomparedTable.version` of each table that has one. */
export function changesQuery({ uncompared }: Catalog): string {
  return `SELECT coalesce(${jsonObjectSql(uncompared.flatMap(({ name, changes }) => (changes ? [[name, changes] as const] : [])))}, '{}')::text`;
}

/**
 * Returns SQL that advances each sequence to its own block of `idRange`, starting at block number `first`, while blocks remain. No sequence
 * is moved backwards.
 */
export function idRangesStatement(sequences: readonly string[], first: number): string {
  const statements = sequences
    .map((sql, index) => ({ sql, start: idRange.first + (first + index) * idRange.size }))
    .filter(({ start }) => start < idRange.end)
    .map(({ sql, start }) => `PERFORM setval(${literal(sql)}, greatest(last_value, ${start})) FROM ${sql}`);
  return doBlock(statements);
}

/**
 * Fills the materialized views that a structure dump created without data, since reading one is an error. A test helper does that only in
 * the database that recorded the tests.
 */
const populateViewsSql = `DECLARE unfilled regclass; BEGIN
  FOR unfilled IN SELECT oid FROM pg_class WHERE relkind = 'm' AND NOT relispopulated ORDER BY oid LOOP
    BEGIN EXECUTE format('REFRESH MATERIALIZED VIEW %s', unfilled); EXCEPTION WHEN OTHERS THEN NULL; END;
  END LOOP;
END`;

/**
 * Returns the statements that restore a snapshot. One deletes from all tables and one inserts into all, because foreign keys are checked at
 * the end of a statement. This handles cycles and, unlike `session_replication_role`, needs no superuser.
 */
export function restoreStatements(
  { tables, sequences, obstacles, uncompared }: Catalog,
  { versions }: MigratedState,
  contents: PostgresSnapshot,
): readonly string[] {
  const together = (statements: readonly string[]) =>
    statements.length === 0 ? [] : [`WITH ${statements.map((sql, index) => `s${index} AS (${sql})`).join(', ')} SELECT 1 INTO done`];
  const inserts = tables.flatMap(({ sql, columns }) => {
    const rows = contents.tables?.[sql];
    if (!rows || !columns) return [];
    const source = `unnest(ARRAY[${rows.map(literal).join(', ')}]::${sql}[])`;
    return [`INSERT INTO ${sql} (${columns.join(', ')}) OVERRIDING SYSTEM VALUE SELECT ${columns.join(', ')} FROM ${source}`];
  });
  return [
    `SET LOCAL lock_timeout = '20s'`,
    'SET LOCAL netsplit.restoring = on',
    ...obstacles.map(({ off }) => off),
    ...together(tables.map(({ sql }) => `DELETE FROM ONLY ${sql}`)),
    ...together(inserts),
    // Run deferred constraint checks now: the next statements alter tables, which PostgreSQL refuses while checks are pending.
    'SET CONSTRAINTS ALL IMMEDIATE',
    ...obstacles.map(({ on }) => on),
    ...(uncompared.some(({ kind }) => kind === 'materialized view') ? [populateViewsSql] : []),
    // Delete the migration versions that the snapshot lacks: their tables were dropped, so they must be able to run again.
    ...Object.entries(versions).map(
      ([sql, known]) => `DELETE FROM ${sql} WHERE ${versionNotInSql([...known, ...(contents.versions?.[sql] ?? [])])}`,
    ),
    ...sequences.map(({ sql }) => {
      const [value, isCalled] = contents.sequences?.[sql] ?? [];
      return value === undefined
        ? `ALTER SEQUENCE ${sql} RESTART`
        : `PERFORM setval(${literal(sql)}, ${literal(value)}, ${isCalled === true})`;
    }),
  ];
}
