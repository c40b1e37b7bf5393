/** Reads the recorded rows of a PostgreSQL database, and writes them as the setup of a race file. */

import type { Column, Columns } from '../../database/database';
import { createStatement } from '../../database/postgres/additions';
import type { PostgresSnapshot } from '../../database/postgres/sql';
import { idRange } from '../../history/ids';
import { heredoc, markTimes, replaceTimes } from './times';

/** Whether the column holds dates or timestamps, including arrays and ranges of them. */
const isTime = (column: Column | null | undefined) => /^(?:date|timestamp|ts(?:tz)?(?:multi)?range)/.test(column?.type ?? '');

export function postgresSetup(repo: string, recorded: PostgresSnapshot, initial: PostgresSnapshot, columns: Columns): readonly string[] {
  return statementsOf(recorded, initial, columns).map((sql) => `${repo}.query!(${heredoc(sql)})`);
}

/**
 * Whether some column that is not a date or timestamp has exactly this value. Such a value stays literal when a race file makes times
 * relative to now.
 */
export function isTextInPostgres(text: string, contents: PostgresSnapshot, columns: Columns): boolean {
  return Object.entries(contents.tables ?? {}).some(([table, rows]) => {
    const types = columnsOf(table, contents, columns);
    return rows.some((row) => row.includes(text) && fieldsOf(row).some((field, index) => field === text && !isTime(types[index])));
  });
}

export function postgresRows(table: string, contents: PostgresSnapshot, columns: Columns) {
  const known = columnsOf(table, contents, columns);
  return (contents.tables?.[table] ?? []).map((row) =>
    fieldsOf(row).flatMap((value, index) => (known[index] ? [[known[index].name, value] as const] : [])),
  );
}

/** Returns `row`, in PostgreSQL's text format, with its fields replaced by `values`, which omits generated columns. */
export function postgresRowWith(
  row: string,
  values: readonly (string | null)[],
  table: string,
  contents: PostgresSnapshot,
  columns: Columns,
): string {
  const known = columnsOf(table, contents, columns);
  let next = 0;
  return rowOf(fieldsOf(row).map((old, index) => (known[index] ? (values[next++] ?? null) : old)));
}

/** Returns the table's rows with `move` applied to each date and timestamp. */
export function postgresRowsMoved(table: string, contents: PostgresSnapshot, columns: Columns, move: (time: string) => string) {
  const [rows, areTimes] = [contents.tables?.[table] ?? [], columnsOf(table, contents, columns).map(isTime)];
  if (!areTimes.includes(true)) return rows;
  return rows.map((row) => rowOf(fieldsOf(row).map((field, index) => (field && areTimes[index] ? replaceTimes(field, move) : field))));
}

function rowOf(fields: readonly (string | null)[]): string {
  const quoted = (field: string) => (/^[\w.@-]+$/.test(field) ? field : `"${field.replace(/["\\]/g, '$&$&')}"`);
  return `(${fields.map((field) => (field === null ? '' : quoted(field))).join(',')})`;
}

/** Returns a table's columns. For a table that a test created, the types are parsed from its CREATE statement. */
function columnsOf(table: string, recorded: PostgresSnapshot, migrated: Columns): Columns[string] {
  const names = recorded.columns?.[table];
  if (!names) return migrated[table] ?? [];
  const create = recorded.additions?.flatMap(({ create }) => create ?? []).find((sql) => sql?.startsWith(`CREATE TABLE ${table} (`)) ?? '';
  const definitions = create.slice(`CREATE TABLE ${table} (`.length).split(', ');
  const typeOf = (name: string) => definitions.find((text) => text.startsWith(`${name} `))?.slice(name.length + 1) ?? '';
  return names.map((name) => (name === null ? null : { name, type: typeOf(name) }));
}

function statementsOf(recorded: PostgresSnapshot, initial: PostgresSnapshot, columns: Columns): readonly string[] {
  const seeds = Object.entries(initial.tables ?? {});
  // The setup can rely on the rows that migrations insert only if all are unchanged and have no UUIDs, which differ each time migrations
  // run. Otherwise it replaces them with the recorded rows.
  const keepsSeeds = seeds.every(([table, rows]) => {
    const present = new Set(recorded.tables?.[table]);
    return rows.every((row) => present.has(row) && !/-[\da-f]{4}-[\da-f]{12}/.test(row));
  });
  const inserts = Object.entries(recorded.tables ?? {}).flatMap(([table, all]) => {
    const kept = new Set(keepsSeeds ? initial.tables?.[table] : []);
    const rows = all.filter((row) => !kept.has(row)).map(fieldsOf);
    return rows.length > 0 ? [insertOf(table, columnsOf(table, recorded, columns), rows)] : [];
  });
  // Each sequence has its own range of ids. Restore only the sequences whose range occurs in these rows, since other tests advanced the
  // rest. Sequences below all the ranges are restored whenever they changed.
  const rangeOf = (id: number) => Math.floor((id - idRange.first) / idRange.size);
  const ranges = new Set(inserts.flatMap((sql) => sql.match(/\d{9,10}/g) ?? []).map((id) => rangeOf(Number(id))));
  const isUsed = (value: number) => value < idRange.first || ranges.has(rangeOf(value));
  const setvals = Object.entries(recorded.sequences ?? {})
    .filter(([name, [value]]) => value !== initial.sequences?.[name]?.[0] && isUsed(Number(value)))
    .map(([name, [value]]) => `setval(${literal(unqualified(name))}, ${value})`);
  // Clear the tables first: the recorded rows already include those that the application writes at startup.
  const replaced = Object.keys({ ...initial.tables, ...recorded.tables }).filter((table) => !(keepsSeeds && initial.tables?.[table]));
  return [
    ...(recorded.additions ? [createStatement(recorded, literal)] : []),
    ...asSingleStatement(replaced.map((table) => `DELETE FROM ${unqualified(table)}`)),
    ...asSingleStatement(inserts),
    ...(setvals.length > 0 ? [`SELECT ${setvals.join(',\n  ')}`] : []),
  ];
}

/**
 * Combines the statements with CTEs. Foreign keys are checked at the end of a statement, so the order of the tables then does not matter.
 */
function asSingleStatement(statements: readonly string[]): readonly string[] {
  if (statements.length <= 1) return statements;
  const parts = statements.map((sql, index) => `t${index + 1} AS (${sql.includes('\n') ? `\n${sql.replace(/^/gm, '  ')}\n` : sql})`);
  return [`WITH ${parts.join(',\n')}\nSELECT 1`];
}

function insertOf(table: string, columns: Columns[string], rows: readonly (readonly (string | null)[])[]): string {
  const written = columns.flatMap((column, index) => (column ? [{ ...column, index }] : []));
  const sqlOf = (field: string | null, column: Column) => (isTime(column) ? markTimes(literal(field)) : literal(field));
  const values = rows.map((row) => `  (${written.map((column) => sqlOf(row[column.index] ?? null, column)).join(', ')})`);
  return `INSERT INTO ${unqualified(table)} (${written.map(({ name }) => name).join(', ')})\nOVERRIDING SYSTEM VALUE VALUES\n${values.join(',\n')}\nON CONFLICT DO NOTHING`;
}

const unqualified = (name: string) => name.replace(/^public\./, '');

/** Returns an SQL literal that is safe inside an Elixir heredoc: one line, and no triple quotes. */
function literal(value: string | null): string {
  if (value === null) return 'NULL';
  const escaped = value.replace(/\\|"(?="")|[\p{Cc}\p{Cf}\u2028\u2029]/gu, (character) =>
    character === '\\' ? '\\\\' : `\\U${character.codePointAt(0)?.toString(16).padStart(8, '0')}`,
  );
  return `${escaped === value ? '' : 'E'}'${escaped.replaceAll("'", "''")}'`;
}

/** Parses PostgreSQL's text form of a row: `(1,"a ""b""",)`. */
function fieldsOf(row: string): readonly (string | null)[] {
  const fields: (string | null)[] = [];
  let field: string | null = null;
  let isQuoted = false;
  for (let index = 1; index < row.length - 1; index++) {
    const character = row[index];
    if (character === '\\' || (isQuoted && character === '"' && row[index + 1] === '"')) field = (field ?? '') + row[++index];
    else if (character === '"') {
      isQuoted = !isQuoted;
      field ??= '';
    } else if (character === ',' && !isQuoted) {
      fields.push(field);
      field = null;
    } else field = (field ?? '') + character;
  }
  return [...fields, field];
}
