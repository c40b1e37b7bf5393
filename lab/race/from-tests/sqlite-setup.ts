/** Reads the recorded rows of a SQLite database, and writes them as the setup of a race file. */
import type { Columns } from '../../database/database';
import { type FileContents, rebuildStatements } from '../../database/sqlite/sql';
import { decodeTextLiteral, identifier, literal, literalsOf, literalToRowValue } from '../../database/sqlite/values';
import { heredoc, replaceTimes } from './times';

const timePattern = /^\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d:\d\d(?:\.\d{1,6})?Z?)?$/;

/** Whether a text value is a date or timestamp. If no Ecto schema gives the column's type, only the value's format decides. */
const isTime = (text: string, type: string) => timePattern.test(text) && /^$|date/.test(type);

function columnsOf(table: string, contents: FileContents, columns: Columns) {
  return (contents.columns[table] ?? []).map((name) => ({ name, type: columns[table]?.find((known) => known?.name === name)?.type ?? '' }));
}

/**
 * Whether some row stores `text` other than as a date or timestamp. Such a value stays literal when a race file makes times relative to
 * now.
 */
export function isTextInSqlite(text: string, contents: FileContents, columns: Columns): boolean {
  const sql = literal(text);
  return Object.entries(contents.tables).some(([table, rows]) => {
    const types = columnsOf(table, contents, columns);
    return rows.some(
      (row) => row.includes(sql) && literalsOf(row).some((value, index) => value === sql && !isTime(text, types[index]?.type ?? '')),
    );
  });
}

export function sqliteRows(table: string, contents: FileContents, columns: Columns) {
  const known = columnsOf(table, contents, columns);
  return (contents.tables[table] ?? []).map(literalsOf).map((values) =>
    known.map(({ name, type }, index) => {
      const text = literalToRowValue(values[index] ?? 'NULL', type);
      return [name, type === 'boolean' && text !== null ? text.slice(0, 1) : text] as const;
    }),
  );
}

/** Returns the table's rows with `move` applied to each date and timestamp. */
export function sqliteRowsMoved(table: string, contents: FileContents, columns: Columns, move: (time: string) => string) {
  const types = columnsOf(table, contents, columns);
  const moved = (value: string, index: number) => {
    const text = decodeTextLiteral(value);
    return text !== undefined && isTime(text, types[index]?.type ?? '') ? literal(replaceTimes(text, move)) : value;
  };
  return (contents.tables[table] ?? []).map((row) => literalsOf(row).map(moved).join(','));
}

/** Returns `row` with its values replaced by the non-null `values`. Each keeps the storage class of the old value. */
export function sqliteRowWith(
  row: string,
  values: readonly (string | null)[],
  table: string,
  contents: FileContents,
  columns: Columns,
): string {
  const [fields = []] = sqliteRows(table, { ...contents, tables: { [table]: [row] } }, columns);
  const literals = literalsOf(row).map((old, index) => {
    const [before, value] = [fields[index]?.[1], values[index]];
    if (typeof value !== 'string' || value === before) return old;
    if (old.startsWith("'")) return literal(value);
    if (!old.includes("X'")) return value;
    const isBinaryUuid = before !== decodeTextLiteral(old) && /^[\da-f-]{36}$/.test(value);
    const hex = isBinaryUuid ? value.replaceAll('-', '') : Buffer.from(value).toString('hex');
    return old.replace(/X'[\dA-F]*'/, `X'${hex.toUpperCase()}'`);
  });
  return literals.join(',');
}

/**
 * Returns Elixir source that restores the rows in one transaction, with foreign keys deferred. Triggers are dropped meanwhile, because the
 * rows already include their writes.
 */
export function sqliteSetup(repo: string, recorded: FileContents, initial: FileContents, columns: Columns): readonly string[] {
  const ownTables = ({ tables, versionsTables }: FileContents) => Object.entries(tables).filter(([name]) => !versionsTables.includes(name));
  // The setup can rely on the rows that migrations insert only if all are unchanged and have no UUIDs, which differ each time migrations
  // run. Otherwise it replaces them with the recorded rows.
  const keepsSeeds = ownTables(initial).every(([table, rows]) => {
    const present = new Set(recorded.tables[table]);
    return rows.every(
      (row) => present.has(row) && !literalsOf(row).some((value) => /-[\da-f]{4}-[\da-f]{12}/.test(literalToRowValue(value) ?? '')),
    );
  });
  const inserts = ownTables(recorded).flatMap(([table, all]) => {
    const kept = new Set(keepsSeeds ? initial.tables[table] : []);
    const rows = all.filter((row) => !kept.has(row));
    return rows.length > 0 ? [insertOf(table, rows, recorded, columns)] : [];
  });
  // Clear the tables first: the recorded rows already include those that the application writes at startup.
  const replaced = [...new Map([...ownTables(initial), ...ownTables(recorded)]).keys()].filter(
    (table) => !(keepsSeeds && initial.tables[table]),
  );
  const changes = [...replaced.map((table) => `DELETE FROM ${identifier(table)}`), ...inserts];
  const created = recorded.added.map(({ sql }) => sql.replace(/^CREATE (?:UNIQUE |VIRTUAL )?[A-Z]+ /, '$&IF NOT EXISTS '));
  if (changes.length + created.length === 0) return [];

  const query = (sql: string) => `${repo}.query!(${/[\n|\\]/.test(sql) ? heredoc(sql) : `~S|${sql}|`})`;
  const writes = [...changes, ...rebuildStatements(recorded)].map(query);
  const withoutTriggers = [
    `%{rows: triggers} = ${repo}.query!("SELECT name, sql FROM sqlite_master WHERE type = 'trigger'")`,
    `for [name, _] <- triggers, do: ${repo}.query!(~s(DROP TRIGGER "#{name}"))`,
    ...writes,
    `for [_, sql] <- triggers, do: ${repo}.query!(sql)`,
  ];
  const steps = [
    `${repo}.query!("PRAGMA defer_foreign_keys = ON")`,
    ...created.map(query),
    ...(recorded.hasTriggers ? withoutTriggers : writes),
  ];
  const body = steps
    .map((step) => (step.includes('\n') ? `\n${step}\n` : step))
    .join('\n')
    .replaceAll('\n\n\n', '\n\n')
    .trimEnd();
  return [`${repo}.transaction(fn ->\n${body.replace(/^(?=.)/gm, '  ')}\nend)`];
}

function insertOf(table: string, rows: readonly string[], contents: FileContents, known: Columns): string {
  const columns = columnsOf(table, contents, known);
  const values = rows.map(
    (row) =>
      `  (${literalsOf(row)
        .map((value, index) => heredocSafeSql(value, columns[index]?.type ?? ''))
        .join(', ')})`,
  );
  // Ignore conflicts, because a fix may add a unique index. Virtual tables have no such index and reject `ON CONFLICT`.
  const ending = Object.hasOwn(contents.virtual, table) ? '' : '\nON CONFLICT DO NOTHING';
  return `INSERT INTO ${identifier(table)} (${columns.map(({ name }) => identifier(name)).join(', ')}) VALUES\n${values.join(',\n')}${ending}`;
}

/**
 * Returns SQL for a value that is safe inside an Elixir heredoc: one line, and no triple quotes. SQLite strings have no escapes, so such
 * text goes through JSON.
 */
function heredocSafeSql(value: string, type: string): string {
  const text = decodeTextLiteral(value);
  if (text === undefined) return value.replace(/X'[\dA-F]*'/, (hex) => hex.toLowerCase());
  if (isTime(text, type)) return `'\0stored ${text}\0'`;
  if (!/"""|[\p{Cc}\p{Cf}\u2028\u2029]/u.test(text)) return literal(text);
  const escapeOf = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  const json = JSON.stringify(text).replace(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, (character) => character.split('').map(escapeOf).join(''));
  return `json_extract(${literal(json)}, '$')`;
}
