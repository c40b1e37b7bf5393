/** Turns recorded rows into the setup of a race file. The INSERTs list their columns, so that they still work after a fix adds one. */
import type { Columns, Snapshot } from '../../database/database';
import type { PostgresSnapshot } from '../../database/postgres/sql';
import type { FileContents } from '../../database/sqlite/sql';
import { isTextInPostgres, postgresRows, postgresRowsMoved, postgresRowWith, postgresSetup } from './postgres-setup';
import { isTextInSqlite, sqliteRows, sqliteRowsMoved, sqliteRowWith, sqliteSetup } from './sqlite-setup';

type ColumnsByRepo = Readonly<Record<string, Columns>>;

const parse = (json: string): PostgresSnapshot | FileContents => JSON.parse(json);

/**
 * Returns Elixir source that restores the rows and the application environment. `environment` is a keyword list's source without brackets.
 * Times in the result are marked for `relativeTimes`.
 */
export function setupSource(snapshot: Snapshot, initial: Snapshot, columns: ColumnsByRepo, environment: string): string {
  const queries = Object.entries(snapshot).flatMap(([repo, json]) => {
    const [recorded, seeds, known] = [parse(json), JSON.parse(initial[repo] ?? '{}'), columns[repo] ?? {}];
    return 'dialect' in recorded ? sqliteSetup(repo, recorded, seeds, known) : postgresSetup(repo, recorded, seeds, known);
  });
  const settings = environment === '' ? [] : [`:erpc.multicall([node() | Node.list()], Application, :put_all_env, [[${environment}]])`];
  return [...queries, ...settings].join('\n\n') || ':ok';
}

/**
 * Whether some column that is not a date or timestamp has exactly this value. Such a value stays literal when a race file makes times
 * relative to now.
 */
export function isStoredAsText(text: string, snapshot: Snapshot, columns: ColumnsByRepo): boolean {
  return Object.entries(snapshot).some(([repo, json]) => {
    const [contents, known] = [parse(json), columns[repo] ?? {}];
    return 'dialect' in contents ? isTextInSqlite(text, contents, known) : isTextInPostgres(text, contents, known);
  });
}

/** Returns the snapshot with `move` applied to the times that `setupSource` marks. */
export function withMovedTimes(snapshot: Snapshot, columns: ColumnsByRepo, move: (time: string) => string): Snapshot {
  const moved = Object.entries(snapshot).map(([repo, json]) => {
    const [contents, known] = [parse(json), columns[repo] ?? {}];
    const rowsOf = (table: string) =>
      'dialect' in contents ? sqliteRowsMoved(table, contents, known, move) : postgresRowsMoved(table, contents, known, move);
    const tables = contents.tables && Object.fromEntries(Object.keys(contents.tables).map((table) => [table, rowsOf(table)]));
    return [repo, JSON.stringify({ ...contents, tables })];
  });
  return Object.fromEntries(moved);
}

/** The rows in their order, as pairs of a column and its value. A boolean is `t` or `f`. */
export function recordedRows(snapshot: Snapshot, columns: ColumnsByRepo) {
  return Object.entries(snapshot).flatMap(([repo, json]) => {
    const [contents, known] = [parse(json), columns[repo] ?? {}];
    return Object.keys(contents.tables ?? {}).flatMap((table) =>
      ('dialect' in contents ? sqliteRows(table, contents, known) : postgresRows(table, contents, known)).map((fields) => ({
        table,
        fields,
      })),
    );
  });
}

/** Returns a serialized snapshot row with its values replaced. `values` has the order and format that `recordedRows` returns. */
export function withValues(
  row: string,
  values: readonly (string | null)[],
  table: string,
  contents: PostgresSnapshot | FileContents,
  columns: Columns,
): string {
  return 'dialect' in contents
    ? sqliteRowWith(row, values, table, contents, columns)
    : postgresRowWith(row, values, table, contents, columns);
}
