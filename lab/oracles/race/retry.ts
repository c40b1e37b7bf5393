/**
 * The oracle of crashes: a table that a second whole run leaves alone must, after a crash and a retry, be as after one run. A job must leave all
 * tables alone in its second run. The history has the whole runs: each call alone (`a`, `b`), and one after the other (`ab`).
 */
import { effectKindOf } from '../../history/effects';
import type { History, Rows, Run } from '../../history/race';
import { type Change, changesOf, isNumber, isValueChange, referencedTable, surplus, type ValueChange } from './changes';
import { durableSteps, writesTo } from './durable';
import { isOrdering } from './harm';
import { type Outcome, outcomesOf, type Row, rowText, type Tables, withoutIgnored } from './outcome';

export type Fault = 'half-done' | 'done-twice';

/** What is wrong with one table, or without a `table` with what `observe` returns. */
export interface Damage {
  readonly fault: Fault;
  readonly table?: string;
  /** From one whole run. */
  readonly changes: readonly Change[];
  /** Whole runs only move amounts between the rows, and this column's total has changed. */
  readonly total?: { readonly column: string; readonly got: number; readonly wanted: number };
}

export interface Damaged {
  readonly status: 'fail';
  readonly run: Run;
  readonly damages: readonly Damage[];
  readonly actual: Outcome;
  /** One whole run, and its outcome. */
  readonly whole: Run;
  readonly expected: Outcome;
}

export type RetryVerdict =
  /** `unjudged` are the tables that a second whole run changes again, so that nothing says what a retry should leave in them. */
  { readonly status: 'pass'; readonly unjudged: readonly string[] } | Damaged | { readonly status: 'unknown'; readonly reason: string };

/** A run in which `a` died, or for a job also a whole `ab`. */
export function survivesRetry(history: History, run: Run): RetryVerdict {
  const inOrder = (order: Run['order']) => history.runs.filter((one) => one.nodes === run.nodes && one.order === order);
  const [[whole, ...again], others, doubles] = [inOrder('a'), inOrder('b'), inOrder('ab')];
  if (!whole || others.length === 0 || doubles.length === 0) return { status: 'unknown', reason: 'the whole runs have not run' };

  // The retry draws other random values. As repeats of `a`, the runs of `b` have those masked.
  const singles = [whole, ...again, ...others].map((one): Run => ({ ...one, order: 'a', steps: [], answers: {} }));
  const ignore = [...history.ignore, ...countersOfTries(whole.rows)];
  const { of } = outcomesOf({ ...history, ignore, runs: [...singles, ...doubles] });
  const [actual, expected] = [of(run), of(whole)];
  const agree = (runs: readonly Run[], table: string) => runs.every((one) => isSame(of(one).tables, expected.tables, table));
  const tables = [...new Set([actual, expected].flatMap((outcome) => Object.keys(outcome.tables)))].sort();
  const [settled, unjudged] = partition(tables, (table) => agree([...singles, ...doubles], table));
  const compared = { run, actual, expected, keys: history.keys };

  const damages =
    run.diedAfter === undefined
      ? repeatsWork(run, whole, { ...history, ignore }, expected)
        ? unjudged.flatMap((table) => (agree(singles, table) ? repeatedIn(table, compared) : []))
        : []
      : [
          ...settled.flatMap((table) => damageIn(table, compared, unjudged.length === 0)),
          ...unjudged.flatMap((table) => changedTotals(table, compared, doubles.map(of))),
          ...observedDamage(compared, [...singles, ...doubles].map(of), unjudged.length === 0),
        ];
  return damages.length > 0 ? { status: 'fail', run, damages, actual, whole, expected } : { status: 'pass', unjudged };
}

interface Compared {
  readonly run: Run;
  readonly actual: Outcome;
  readonly expected: Outcome;
  readonly keys: History['keys'];
}

const partition = <T>(items: readonly T[], test: (item: T) => boolean) =>
  [items.filter(test), items.filter((item) => !test(item))] as const;
const countIn = (tables: Tables, table: string): number => tables[table]?.length ?? 0;

/** Effects are only counted: a mail or a job may well carry the time or the attempt. */
function isSame(x: Tables, y: Tables, table: string): boolean {
  if (countIn(x, table) !== countIn(y, table)) return false;
  return effectKindOf(table) !== undefined || surplus(x[table] ?? [], y[table] ?? [], rowText).length === 0;
}

/** These are meant to change with each try. */
function countersOfTries(rows: Rows): readonly string[] {
  const isCounter = (column: string) =>
    /(?:^|_)(?:attempts?|retries|tries)$|^(?:lock_version|(?:attempts?|retry|run)_(?:count|number))$/.test(column);
  return Object.entries(rows).flatMap(([table, [row = {}]]) =>
    Object.keys(row).flatMap((column) => (isCounter(column) ? [`${table}.${column}`] : [])),
  );
}

function changesIn(table: string, { actual, expected, keys }: Compared): readonly Change[] {
  const changes = changesOf({ [table]: actual.tables[table] ?? [] }, { [table]: expected.tables[table] ?? [] }, keys);
  return effectKindOf(table) ? changes.filter((change) => !isValueChange(change)) : changes;
}

/** Whether the table has moved on beyond one whole run, in the direction in which that run moves it. */
function overshoots(change: Change, { expected, keys }: Compared): boolean {
  const goesOn = (from: number, to: number, end: number) => to !== from && Math.sign(end - to) === Math.sign(to - from);
  if (!isValueChange(change)) return goesOn(countIn(expected.before, change.table), change.wanted, change.got);
  const { got, wanted } = change;
  const earlier = valueBefore(change, expected.before, keys);
  const isList = (text: string) => /^[[{]/.test(text);
  if (isList(got) && isList(wanted)) return got.startsWith(wanted.slice(0, -1)) && goesOn(earlier?.length ?? 0, wanted.length, got.length);
  const days = [earlier ?? '', wanted, got].map((text) => (/^\d{4}-\d\d-\d\d$/.test(text) ? Date.parse(text) : Number.NaN));
  if (!days.some(Number.isNaN)) return goesOn(...(days as [number, number, number]));
  if (!isNumber(got) || !isNumber(wanted)) return false;
  // A new value that merely differs may be a duration.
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

/** Of a table that a second whole run leaves alone. Where that run changes other tables, a retry may rightly compute other values for this one. */
function damageIn(table: string, compared: Compared, isIdempotent: boolean): readonly Damage[] {
  const { run, actual, expected } = compared;
  const changes = changesIn(table, compared);
  if (changes.length === 0) return [];
  const isWrittenBy = (side: string) =>
    durableSteps(run.steps.filter((step) => step.side === side)).some(({ writes }) => writes.some((step) => writesTo(step, table)));
  if (isWrittenBy('a') && isWrittenBy('b') && changes.some((change) => overshoots(change, compared)))
    return [{ fault: 'done-twice', table, changes }];
  // Only the retry writes it: it notes the recovery.
  if (isSame(expected.before, expected.tables, table) && !isWrittenBy('a')) return [];
  const [got, wanted] = [countIn(actual.tables, table), countIn(expected.tables, table)];
  if (!isIdempotent && isWrittenBy('b') && got === wanted && !isSame(actual.before, actual.tables, table)) return [];
  return [{ fault: 'half-done', table, changes }];
}

/** A transfer can be repeated, but no number of whole runs changes the total. */
function changedTotals(table: string, compared: Compared, doubles: readonly Outcome[]): readonly Damage[] {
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
    const isMoved = surplus(valuesIn(expected.tables), valuesIn(expected.before), String).length > 0;
    const isKept = totalIn(expected.before) === wanted && doubles.every(({ tables }) => totalIn(tables) === wanted);
    const isDamaged = isMoved && isKept && got !== wanted && !Number.isNaN(got) && !isOrdering(table, column);
    return isDamaged ? [{ fault: 'done-twice', table, changes, total: { column, got, wanted } }] : [];
  });
}

/** Only on the node of the retry: the memory of the other may have died with the call. */
function observedDamage({ actual }: Compared, wholes: readonly Outcome[], isIdempotent: boolean): readonly Damage[] {
  const values = new Set(wholes.map(({ observed }) => observed.at(-1)));
  return isIdempotent && values.size === 1 && !values.has(actual.observed.at(-1)) ? [{ fault: 'half-done', changes: [] }] : [];
}

/** A job that fails or snoozes asks for its next run, and one that works through a backlog goes on to other rows. */
function repeatsWork(double: Run, whole: Run, history: History, { kinds }: Outcome): boolean {
  const touched = ({ before, rows }: Run) =>
    Object.entries(withoutIgnored(before, history)).flatMap(([table, list]) =>
      surplus(list, withoutIgnored(rows, history)[table] ?? [], rowText),
    );
  return !/^\{?:(?:error|snooze)\b/.test(kinds.a) && touched(double).length <= touched(whole).length;
}

function repeatedIn(table: string, compared: Compared): readonly Damage[] {
  const changes = changesIn(table, compared).filter((change) => overshoots(change, compared));
  const isForOthers = changes.every((change) => !isValueChange(change)) && addsForOthers(table, compared);
  return changes.length > 0 && !isForOthers ? [{ fault: 'done-twice', table, changes }] : [];
}

/** Whether the second run's new rows all belong to other rows than those of the first, as in a backlog that is marked nowhere else. */
function addsForOthers(table: string, { actual, expected, keys }: Compared): boolean {
  const earlier = new Set(Object.entries(expected.before).flatMap(([name, list]) => list.flatMap((row) => row[keys[name] ?? ''] ?? [])));
  const ownersOf = (row: Row) =>
    Object.values(row)
      .filter((value) => referencedTable(value) && earlier.has(value))
      .join();
  const added = (to: Tables, from: Tables) => surplus(to[table] ?? [], from[table] ?? [], rowText).map(ownersOf);
  const first = new Set(added(expected.tables, expected.before));
  return added(actual.tables, expected.tables).every((owners) => !first.has(owners));
}
