/**
 * The crash-and-retry oracle. If calling twice leaves a table as calling once does, then a crash and a retry must leave it that way too. In
 * addition, running a job twice must not repeat its work.
 * Calls `a` and `b` are the same call. The history holds the runs without a crash: `a`, `b` and `ab`.
 */

import { multisetDifference } from '../../../core/text/collections';
import { effectKindOf } from '../../history/effects';
import type { History, Rows, Run } from '../../history/race';
import { leavesJobUndone } from '../../history/result';
import { type Change, changesOf, isNumber, isValueChange, referencedTable, type ValueChange } from './changes';
import { durableSteps, involvesTable } from './durable';
import { isOrderingColumn } from './harm';
import { type Outcome, outcomeNormalizerOf, type Row, rowText, type Tables, withoutIgnored } from './outcome';

export type DamageKind = 'half-done' | 'done-twice';

/** The damage to one table or, if `table` is absent, to the result of `observe`. */
export interface Damage {
  readonly fault: DamageKind;
  readonly table?: string;
  /** The differences from one complete run. */
  readonly changes: readonly Change[];
  /** Set if this column's total changed, although complete runs only move amounts between rows. */
  readonly total?: { readonly column: string; readonly got: number; readonly wanted: number };
}

export interface RetryFailure extends RetryComparison {
  readonly status: 'fail';
  readonly damages: readonly Damage[];
  /** A reference run in which the call ran once without a crash. `expected` is that run's outcome. */
  readonly whole: Run;
}

export type RetryVerdict =
  /**
   * `unjudged` lists the tables that differ among the runs without a crash, usually because a second call changes them again. A retry has
   * no single expected state for those tables.
   */
  | { readonly status: 'pass'; readonly unjudged: readonly string[] }
  | RetryFailure
  | { readonly status: 'unknown'; readonly reason: string };

/** Judges `run`, in which call `a` was killed and retried. For a job, it may also be two complete runs (`ab`). */
export function survivesRetry(history: History, run: Run): RetryVerdict {
  const inOrder = (order: Run['order']) => history.runs.filter((one) => one.nodes === run.nodes && one.order === order);
  const [[whole, ...again], others, doubles] = [inOrder('a'), inOrder('b'), inOrder('ab')];
  if (!whole || others.length === 0 || doubles.length === 0) return { status: 'unknown', reason: 'the whole runs have not run' };

  // The retry (`b`) draws other random values than `a`. Relabel the runs of `b` as runs of `a`, so that the normalizer sees those values
  // vary and masks them.
  const singles = [whole, ...again, ...others].map((one): Run => ({ ...one, order: 'a', steps: [], answers: {} }));
  const ignore = [...history.ignore, ...attemptCounterColumns(whole.rows)];
  const { of } = outcomeNormalizerOf({ ...history, ignore, runs: [...singles, ...doubles] });
  const [actual, expected] = [of(run), of(whole)];
  const agree = (runs: readonly Run[], table: string) => runs.every((one) => isTableEqual(of(one).tables, expected.tables, table));
  const tables = [...new Set([actual, expected].flatMap((outcome) => Object.keys(outcome.tables)))].sort();
  const [settled, unjudged] = partition(tables, (table) => agree([...singles, ...doubles], table));
  const compared = { run, actual, expected, keys: history.keys };

  const damages =
    run.diedAfter === undefined
      ? repeatsWork(run, whole, { ...history, ignore }, expected)
        ? unjudged.flatMap((table) => (agree(singles, table) ? repeatedWorkIn(table, compared) : []))
        : []
      : [
          ...settled.flatMap((table) => damageIn(table, compared, unjudged.length === 0)),
          ...unjudged.flatMap((table) => changedTotals(table, compared, doubles.map(of))),
          ...observedDamage(compared, [...singles, ...doubles].map(of), unjudged.length === 0),
        ];
  return damages.length > 0 ? { status: 'fail', keys: history.keys, run, damages, actual, whole, expected } : { status: 'pass', unjudged };
}

interface RetryComparison {
  readonly run: Run;
  readonly actual: Outcome;
  readonly expected: Outcome;
  readonly keys: History['keys'];
}

const partition = <T>(items: readonly T[], test: (item: T) => boolean) =>
  [items.filter(test), items.filter((item) => !test(item))] as const;
const countIn = (tables: Tables, table: string): number => tables[table]?.length ?? 0;

/**
 * Whether the table has the same rows in `x` and `y`. For mails, jobs and external calls only the count is compared, since they may contain
 * the time or attempt number.
 */
function isTableEqual(x: Tables, y: Tables, table: string): boolean {
  if (countIn(x, table) !== countIn(y, table)) return false;
  return effectKindOf(table) !== undefined || multisetDifference(x[table] ?? [], y[table] ?? [], rowText).length === 0;
}

/** Returns the `table.column` names of attempt counters, which are expected to change on a retry. */
function attemptCounterColumns(rows: Rows): readonly string[] {
  const isCounter = (column: string) =>
    /(?:^|_)(?:attempts?|retries|tries)$|^(?:lock_version|(?:attempts?|retry|run)_(?:count|number))$/.test(column);
  return Object.entries(rows).flatMap(([table, [row = {}]]) =>
    Object.keys(row).flatMap((column) => (isCounter(column) ? [`${table}.${column}`] : [])),
  );
}

function changesIn(table: string, { actual, expected, keys }: RetryComparison): readonly Change[] {
  const changes = changesOf({ [table]: actual.tables[table] ?? [] }, { [table]: expected.tables[table] ?? [] }, keys);
  return effectKindOf(table) ? changes.filter((change) => !isValueChange(change)) : changes;
}

/** Whether a value or row count moved further than one complete run moves it, e.g. from 100 to 80 instead of to 90. */
function overshoots(change: Change, { expected, keys }: RetryComparison): boolean {
  const goesOn = (from: number, to: number, end: number) => to !== from && Math.sign(end - to) === Math.sign(to - from);
  if (!isValueChange(change)) return goesOn(countIn(expected.before, change.table), change.wanted, change.got);
  const { got, wanted } = change;
  const earlier = valueBefore(change, expected.before, keys);
  const isList = (text: string) => /^[[{]/.test(text);
  if (isList(got) && isList(wanted)) return got.startsWith(wanted.slice(0, -1)) && goesOn(earlier?.length ?? 0, wanted.length, got.length);
  const days = [earlier ?? '', wanted, got].map((text) => (/^\d{4}-\d\d-\d\d$/.test(text) ? Date.parse(text) : Number.NaN));
  if (!days.some(Number.isNaN)) return goesOn(...(days as [number, number, number]));
  if (!isNumber(got) || !isNumber(wanted)) return false;
  // If there is no starting number, only exactly twice the expected value counts as repeated work. Any other difference may be noise, such
  // as a measured duration.
  return earlier !== undefined && isNumber(earlier)
    ? goesOn(Number(earlier), Number(wanted), Number(got))
    : Number(got) === 2 * Number(wanted);
}

function valueBefore({ table, column, row }: ValueChange, before: Tables, keys: History['keys']): string | undefined {
  const isSameRow = (other: Row) => {
    const key = keys[table];
    return key === undefined ? Object.keys(row).every((name) => name === column || row[name] === other[name]) : other[key] === row[key];
  };
  return before[table]?.find(isSameRow)?.[column];
}

/**
 * Returns the damage to a table that is the same after two complete calls as after one. `isIdempotent` means that this holds for all
 * tables. If it does not, the retry may legitimately compute different values from the other tables.
 */
function damageIn(table: string, compared: RetryComparison, isIdempotent: boolean): readonly Damage[] {
  const { run, actual, expected } = compared;
  const changes = changesIn(table, compared);
  if (changes.length === 0) return [];
  const isWrittenBy = (side: string) =>
    durableSteps(run.steps.filter((step) => step.side === side)).some(({ writes }) => writes.some((step) => involvesTable(step, table)));
  if (isWrittenBy('a') && isWrittenBy('b') && changes.some((change) => overshoots(change, compared)))
    return [{ fault: 'done-twice', table, changes }];
  // Ignore a table that neither a complete run nor the killed call changes: the retry is presumably recording the recovery.
  if (isTableEqual(expected.before, expected.tables, table) && !isWrittenBy('a')) return [];
  const [got, wanted] = [countIn(actual.tables, table), countIn(expected.tables, table)];
  if (!isIdempotent && isWrittenBy('b') && got === wanted && !isTableEqual(actual.before, actual.tables, table)) return [];
  return [{ fault: 'half-done', table, changes }];
}

/** Reports a column whose sum changed although runs without a crash preserve it, as a transfer preserves the sum of all balances. */
function changedTotals(table: string, compared: RetryComparison, doubles: readonly Outcome[]): readonly Damage[] {
  const { actual, expected } = compared;
  const changes = effectKindOf(table) ? [] : changesIn(table, compared);
  return [...new Set(changes.flatMap(({ column }) => column ?? []))].flatMap((column): Damage[] => {
    const valuesIn = (tables: Tables) => (tables[table] ?? []).map((row) => row[column] ?? '');
    // Rounded, since decimals are summed as floats.
    const totalIn = (tables: Tables) =>
      Number(
        valuesIn(tables)
          .reduce((sum, value) => sum + Number(value), 0)
          .toFixed(6),
      );
    const [got, wanted] = [totalIn(actual.tables), totalIn(expected.tables)];
    const isMoved = multisetDifference(valuesIn(expected.tables), valuesIn(expected.before), String).length > 0;
    const isKept = totalIn(expected.before) === wanted && doubles.every(({ tables }) => totalIn(tables) === wanted);
    const isDamaged = isMoved && isKept && got !== wanted && !Number.isNaN(got) && !isOrderingColumn(table, column);
    return isDamaged ? [{ fault: 'done-twice', table, changes, total: { column, got, wanted } }] : [];
  });
}

/**
 * Reports an unexpected `observe` result, if the call is idempotent and all runs without a crash agree. Checks only the retry's node, since
 * the first node's in-memory state may have died with the call.
 */
function observedDamage({ actual }: RetryComparison, wholes: readonly Outcome[], isIdempotent: boolean): readonly Damage[] {
  const values = new Set(wholes.map(({ observed }) => observed.at(-1)));
  return isIdempotent && values.size === 1 && !values.has(actual.observed.at(-1)) ? [{ fault: 'half-done', changes: [] }] : [];
}

/**
 * Whether a job's second run seems to redo the first run's work. False if the first run returned an error or snoozed, or if two runs change
 * more existing rows than one, as when a job works through a backlog.
 */
function repeatsWork(double: Run, whole: Run, history: History, { classes }: Outcome): boolean {
  const touched = ({ before, rows }: Run) =>
    Object.entries(withoutIgnored(before, history)).flatMap(([table, list]) =>
      multisetDifference(list, withoutIgnored(rows, history)[table] ?? [], rowText),
    );
  return !leavesJobUndone(classes.a) && touched(double).length <= touched(whole).length;
}

function repeatedWorkIn(table: string, compared: RetryComparison): readonly Damage[] {
  const changes = changesIn(table, compared).filter((change) => overshoots(change, compared));
  const isForOthers = changes.every((change) => !isValueChange(change)) && addsRowsForOtherParents(table, compared);
  return changes.length > 0 && !isForOthers ? [{ fault: 'done-twice', table, changes }] : [];
}

/**
 * Whether none of the second run's new rows has the same parent rows as one of the first run's. The job then moved on to other records, and
 * did not repeat itself.
 */
function addsRowsForOtherParents(table: string, { actual, expected, keys }: RetryComparison): boolean {
  const earlier = new Set(Object.entries(expected.before).flatMap(([name, list]) => list.flatMap((row) => row[keys[name] ?? ''] ?? [])));
  const ownersOf = (row: Row) =>
    Object.values(row)
      .filter((value) => referencedTable(value) && earlier.has(value))
      .join();
  const added = (to: Tables, from: Tables) => multisetDifference(to[table] ?? [], from[table] ?? [], rowText).map(ownersOf);
  const first = new Set(added(expected.tables, expected.before));
  return added(actual.tables, expected.tables).every((owners) => !first.has(owners));
}
