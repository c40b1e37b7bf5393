/** Computes a structured diff between the rows of two outcomes. */

import { multisetDifference } from '../../../core/text/collections';
import type { History, Rows, Run } from '../../history/race';
import { type Row, rowText, type Tables, withoutIgnored } from './outcome';

/** A table whose row count differs from the expected one. */
export interface CountChange {
  readonly table: string;
  readonly column?: undefined;
  readonly got: number;
  readonly wanted: number;
}

/** A column value that differs from the expected one. */
export interface ValueChange {
  readonly table: string;
  readonly column: string;
  readonly got: string;
  readonly wanted: string;
  /** The actual row, whose `column` has the value `got`. */
  readonly row: Row;
}

export type Change = CountChange | ValueChange;

/** With more unmatched rows than this, rows are paired by position instead of by similarity. */
const maxRowsPairedBySimilarity = 200;

/** Diffs the tables. `keys` has the primary key column of each table with a single-column key. */
export function changesOf(actual: Tables, expected: Tables, keys: Readonly<Record<string, string>>): readonly Change[] {
  return [...new Set([...Object.keys(actual), ...Object.keys(expected)])].sort().flatMap((table): Change[] => {
    const [got = [], wanted = []] = [actual[table], expected[table]];
    const key = keys[table] ?? '';
    const values = pairRows(multisetDifference(got, wanted, rowText), multisetDifference(wanted, got, rowText), key).flatMap(
      ([row, other]) =>
        Object.entries(row).flatMap(([column, value]) =>
          value === other[column] ? [] : [{ table, column, got: value, wanted: other[column] ?? 'NULL', row }],
        ),
    );
    return got.length === wanted.length ? values : [{ table, got: got.length, wanted: wanted.length }, ...values];
  });
}

/** Returns the rows without masking ids or times. Ignored tables and columns are removed. */
function unmaskedTables(all: Rows, history: History): Tables {
  const withNulls = (row: Rows[string][number]) =>
    Object.fromEntries(Object.entries(row).map(([column, value]) => [column, value ?? 'NULL']));
  return Object.fromEntries(Object.entries(withoutIgnored(all, history)).map(([table, list]) => [table, list.map(withNulls)]));
}

/** Returns the run's changes to the rows, unmasked. `wanted` is the value before the run. */
export function rowChangesIn({ rows, before }: Run, history: History): readonly Change[] {
  return changesOf(unmaskedTables(rows, history), unmaskedTables(before, history), history.keys);
}

/** A row that a run updated or deleted, with unmasked values. */
export interface ModifiedRow {
  readonly table: string;
  readonly key: string | undefined;
  readonly before: Row;
  readonly after: Row | undefined;
  /** The columns whose values changed. */
  readonly columns: readonly string[];
}

export function modifiedRowsIn(run: Run, history: History): readonly ModifiedRow[] {
  const now = unmaskedTables(run.rows, history);
  return Object.entries(unmaskedTables(run.before, history)).flatMap(([table, earlier]) => {
    const [key = '', later = []] = [history.keys[table], now[table]];
    const gone = multisetDifference(earlier, later, rowText);
    const successors = new Map(pairRows(gone, multisetDifference(later, earlier, rowText), key));
    return gone.map((before) => {
      const successor = successors.get(before);
      const after = successor?.[key] === before[key] ? successor : undefined;
      return { table, key: before[key], before, after, columns: Object.keys(after ?? {}).filter((name) => after?.[name] !== before[name]) };
    });
  });
}

export const isValueChange = (change: Change): change is ValueChange => change.column !== undefined;

/** Returns the table of a row placeholder such as `<users 1a2b3c4d>`, or undefined for any other value. */
export const referencedTable = (value: string): string | undefined => /^<(\S+) [0-9a-f]{8}>$/.exec(value)?.[1];

export const isNumber = (value: string): boolean => /^-?\d+(?:\.\d+)?$/.test(value);

/** Pairs rows by primary key, then the rest by similarity if both sides have equally many left. */
function pairRows(mine: readonly Row[], theirs: readonly Row[], key: string): readonly (readonly [Row, Row])[] {
  const byKey = new Map<string | undefined, Row[]>();
  for (const row of theirs) if (!byKey.get(row[key])?.push(row)) byKey.set(row[key], [row]);
  const pairs: (readonly [Row, Row])[] = [];
  const unpaired = mine.filter((row) => {
    const other = row[key] === undefined ? undefined : byKey.get(row[key])?.shift();
    return !(other && pairs.push([row, other]));
  });
  const left = [...byKey.values()].flat();
  if (left.length !== unpaired.length) return pairs;
  for (const row of unpaired) {
    const likeness =
      left.length > maxRowsPairedBySimilarity ? [0] : left.map((other) => Object.keys(row).filter((c) => row[c] === other[c]).length);
    for (const other of left.splice(likeness.indexOf(Math.max(...likeness)), 1)) pairs.push([row, other]);
  }
  return pairs;
}
