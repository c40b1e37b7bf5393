/** The statements that read and replace the contents of a scratch database. The owner of the tables can run them all. */
import { randomBytes } from 'node:crypto';
import { idRange } from '../history/ids';

export interface CatalogTable {
  /** Quoted and qualified. */
  readonly sql: string;
  /** For people. A partition has the name of its root. */
  readonly name: string;
  /** Quoted, without the generated ones. */
  readonly columns: readonly string[] | null;
  readonly primaryKey: readonly string[] | null;
  readonly foreignKeys: readonly { readonly columns: readonly string[]; readonly table: string }[] | null;
  /** The user's triggers and rules that are on, such as `TRIGGER audit`. */
  readonly hooks: readonly { readonly sql: string; readonly always: boolean }[] | null;
  /** Whether row-level security hides rows from this user. */
  readonly restricted: boolean;
}

export interface Catalog {
  readonly tables: readonly CatalogTable[];
  /** `isId`: it belongs to a column and can count through `idRange`. */
  readonly sequences: readonly { readonly sql: string; readonly isId: boolean }[];
}

/** Rows are in PostgreSQL's text form, which every type reads back exactly. A sequence is its last value and whether that was used. */
export interface Contents {
  readonly tables: Readonly<Record<string, readonly string[]>> | null;
  readonly sequences: Readonly<Record<string, readonly [string, boolean]>> | null;
}

export const literal = (text: string) => `E'${text.replaceAll('\\', '\\\\').replaceAll("'", "''")}'`;

const nameOf = (oid: string) => `(
  SELECT CASE WHEN nspname = 'public' THEN relname::text ELSE nspname || '.' || relname END
  FROM pg_class r JOIN pg_namespace s ON s.oid = relnamespace WHERE r.oid = coalesce(pg_partition_root(${oid}), ${oid}))`;

const keyColumns =
  '(SELECT json_agg(attname ORDER BY array_position(conkey, attnum)) FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (conkey))';

/** Returns a `Catalog` as JSON. It leaves out what extensions own, and the tables of migration versions. */
export function catalogQuery(versionsTables: readonly string[]): string {
  return `
  WITH relations AS (
    SELECT c.oid, relkind, format('%I.%I', nspname, relname) AS sql FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
    WHERE relkind IN ('r', 'S') AND nspname !~ '^pg_' AND nspname <> 'information_schema'
      AND relname NOT IN (${versionsTables.map(literal).join(', ')})
      AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e'))
  SELECT json_build_object(
    'tables', (SELECT coalesce(json_agg(json_build_object(
      'sql', sql,
      'name', ${nameOf('c.oid')},
      'restricted', row_security_active(c.oid),
      'columns', (SELECT json_agg(quote_ident(attname) ORDER BY attnum) FROM pg_attribute
        WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''),
      'primaryKey', (SELECT ${keyColumns} FROM pg_constraint WHERE conrelid = c.oid AND contype = 'p'),
      'foreignKeys', (SELECT json_agg(json_build_object('columns', ${keyColumns}, 'table', ${nameOf('confrelid')}) ORDER BY conname)
        FROM pg_constraint WHERE conrelid = c.oid AND contype = 'f'),
      'hooks', (SELECT json_agg(json_build_object('sql', hook, 'always', mode = 'A')) FROM (
        SELECT format('TRIGGER %I', tgname), tgenabled FROM pg_trigger WHERE tgrelid = c.oid
          AND NOT EXISTS (SELECT FROM pg_constraint k WHERE k.oid = tgconstraint AND contype <> 't')
        UNION ALL SELECT format('RULE %I', rulename), ev_enabled FROM pg_rewrite WHERE ev_class = c.oid
      ) hooks (hook, mode) WHERE mode IN ('O', 'A'))
    ) ORDER BY sql), '[]') FROM relations c WHERE relkind = 'r'),
    'sequences', (SELECT coalesce(json_agg(json_build_object(
      'sql', sql,
      'isId', seqincrement > 0 AND seqmin < ${idRange.first} AND seqmax >= ${idRange.end}
        AND EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype IN ('a', 'i'))
    ) ORDER BY sql), '[]') FROM relations c JOIN pg_sequence ON seqrelid = c.oid)
  )::text`;
}

/** A JSON object of the values that are not NULL. */
function objectOf(entries: readonly (readonly [key: string, query: string])[]): string {
  if (entries.length === 0) return 'NULL::json';
  const values = entries.map(([key, query]) => `(${literal(key)}, (${query}))`).join(', ');
  return `(SELECT json_object_agg(k, v) FROM (VALUES ${values}) entries (k, v) WHERE v IS NOT NULL)`;
}

export function snapshotQuery({ tables, sequences }: Catalog): string {
  const rows = objectOf(tables.map(({ sql }) => [sql, `SELECT json_agg(ROW(t.*)::text) FROM ONLY ${sql} t`]));
  const values = objectOf(sequences.map(({ sql }) => [sql, `SELECT json_build_array(last_value::text, is_called) FROM ${sql}`]));
  return `SELECT json_build_object('tables', ${rows}, 'sequences', ${values})::text`;
}

/** Returns the rows by `CatalogTable.sql` as JSON. */
export function rowsQuery({ tables }: Catalog): string {
  const row = `(SELECT coalesce(json_object_agg(key, value), '{}') FROM jsonb_each_text(to_jsonb(t.*)))`;
  return `SELECT coalesce(${objectOf(tables.map(({ sql }) => [sql, `SELECT json_agg(${row}) FROM ONLY ${sql} t`]))}, '{}')::text`;
}

/** Moves each id sequence to its own range, starting with range number `first`. A sequence that is already beyond it stays. */
export function idRangesStatement({ sequences }: Catalog, first: number): string {
  const statements = sequences
    .filter(({ isId }) => isId)
    .map(({ sql }, index) => ({ sql, start: idRange.first + (first + index) * idRange.size }))
    .filter(({ start }) => start < idRange.end)
    .map(({ sql, start }) => `PERFORM setval(${literal(sql)}, greatest(last_value, ${start})) FROM ${sql}`);
  return block(statements);
}

/**
 * Foreign keys are checked at the end of a statement. So one statement deletes from all tables and one inserts into all, which works for cycles
 * too and, unlike `session_replication_role`, needs no superuser.
 */
export function restoreStatement({ tables, sequences }: Catalog, snapshot: string): string {
  const contents: Contents = JSON.parse(snapshot);
  const together = (statements: readonly string[]) =>
    statements.length === 0 ? [] : [`WITH ${statements.map((sql, index) => `s${index} AS (${sql})`).join(', ')} SELECT 1 INTO done`];
  const inserts = tables.flatMap(({ sql, columns }) => {
    const rows = contents.tables?.[sql];
    if (!rows || !columns) return [];
    const source = `unnest(ARRAY[${rows.map(literal).join(', ')}]::${sql}[])`;
    return [`INSERT INTO ${sql} (${columns.join(', ')}) OVERRIDING SYSTEM VALUE SELECT ${columns.join(', ')} FROM ${source}`];
  });
  const hooks = tables.flatMap(({ sql: table, hooks }) => (hooks ?? []).map((hook) => ({ table, ...hook })));
  return block([
    `SET LOCAL lock_timeout = '20s'`,
    ...hooks.map(({ table, sql }) => `ALTER TABLE ONLY ${table} DISABLE ${sql}`),
    ...together(tables.map(({ sql }) => `DELETE FROM ONLY ${sql}`)),
    ...together(inserts),
    // A table with pending checks cannot be altered.
    'SET CONSTRAINTS ALL IMMEDIATE',
    ...hooks.map(({ table, sql, always }) => `ALTER TABLE ONLY ${table} ENABLE ${always ? 'ALWAYS ' : ''}${sql}`),
    ...sequences.map(({ sql }) => {
      const [value, isCalled] = contents.sequences?.[sql] ?? [];
      return value === undefined
        ? `ALTER SEQUENCE ${sql} RESTART`
        : `PERFORM setval(${literal(sql)}, ${literal(value)}, ${isCalled === true})`;
    }),
  ]);
}

/** One statement, and so one transaction. */
function block(statements: readonly string[]): string {
  const quote = `$q${randomBytes(8).toString('hex')}$`;
  return `DO ${quote} #variable_conflict use_column\nDECLARE done int; BEGIN ${statements.map((sql) => `${sql};\n`).join('')} END ${quote}`;
}
