/** Recognises log tables, whose rows only record what happened. Races and crashes both ask `isLogTable`. */
import { effectKindOf } from '../../history/effects';
import type { Run } from '../../history/race';
import { reportsRejection } from '../../history/result';
import { changesOf, isNumber, isValueChange, referencedTable, type ValueChange } from './changes';
import { involvesTable } from './durable';
import { type Row, rowText, sides } from './outcome';
import { hasLimitCheck, holdsAmount, isReferredTo, rowsAddedTo, type TableUse } from './table-use';

const logTablePattern =
  /(?:^|[._:])(?:(?:logs?|audits?)(?:_|$)|(?:versions|activities|attempts|history|histories|metrics|snapshots|(?:job|sync|task)_runs)$)/;

/**
 * Whether nothing depends on the table's new rows, and something shows that they record a step. The first is not enough: no call may read
 * a second shipment either. Without `use`, the name alone decides.
 */
export function isLogTable(table: string, use?: TableUse): boolean {
  if (effectKindOf(table) || table.includes('outbox')) return false;
  const isNamed = logTablePattern.test(table);
  if (!use) return isNamed;
  const rows = rowsAddedTo(table, use.actual);
  if (hasLimitCheck(table, use) || rows.some((row) => isReferredTo(table, row, use))) return false;
  // A history of changes may be read back, and may quote any value of its subject.
  if (repeatsChange(rows, use) && !rows.some(holdsAmount)) return true;
  const isOnlyInserted = use.serialRuns.every(({ steps }) =>
    steps.every((step) => !involvesTable(step, table) || step.label.startsWith('INSERT')),
  );
  if (!isOnlyInserted || rows.some(holdsValue)) return false;
  return isNamed || labelsAnotherWrite(table, rows, use.serialRuns) || recordsRefusal(table, rows, use);
}

/** Whether a call was refused, and the surplus consists of rows that no serial order writes. A second copy of the winner's row is no note. */
function recordsRefusal(table: string, rows: readonly Row[], { actual, serial }: TableUse): boolean {
  const expected = serial.map((outcome) => rowsAddedTo(table, outcome).map(rowText));
  const usual = rows.filter((row) => expected.some((texts) => texts.includes(rowText(row))));
  const isRefused = sides.some((side) => reportsRejection(actual.classes[side]));
  return isRefused && usual.length < rows.length && expected.some(({ length }) => length === usual.length);
}

/**
 * Whether some row refers to a changed row, and contains that row's table name or new value. One equal value in a column of the same name
 * is not enough: a shipment's own `status` may equal its order's.
 */
function repeatsChange(rows: readonly Row[], { actual, keys }: TableUse): boolean {
  const set = changesOf(actual.tables, actual.before, keys).filter(isValueChange);
  const describes = (row: Row) => {
    const texts = Object.values(row).filter((value) => !referencedTable(value));
    const subjects = set.filter((change) =>
      Object.values(row).some((value) => value.includes(change.row[keys[change.table] ?? ''] ?? '\0')),
    );
    const repeated = subjects.filter(
      ({ got: value }) => !/^(?:NULL|<(?:future )?time>|true|false)$/.test(value) && Object.values(row).includes(value),
    );
    const isNamed = ({ table: name }: ValueChange) =>
      texts.some((text) => lettersOf(text).includes(lettersOf(name).replace(/(?:ie|e)?s$/, '')));
    return (
      subjects.some(isNamed) ||
      repeated.length > 1 ||
      repeated.some(({ column, got: value }) => row[column] !== value && !referencedTable(value))
    );
  };
  // One entry is enough: the earlier call's entry may log a value that has since been overwritten.
  return rows.some(describes);
}

const lettersOf = (text: string): string => text.replace(/<[^>]*>|[\W_]/g, '').toLowerCase();

const identifierPattern = /(?:^|_)(?:id|at|version)$/;

/** Whether the row holds a quantity of any size, also in JSON or a composite such as money, or a fresh value such as a token. */
function holdsValue(row: Row): boolean {
  return Object.entries(row).some(([column, value]) => {
    if (identifierPattern.test(column)) return false;
    if (isNumber(value) || /^<(?:varies|id)>$|^\(.*\d|^-?\p{Sc}\d/u.test(value)) return true;
    return [...value.matchAll(/"(\w+)": ?"?-?\d+(?:\.\d+)?"?[,}]/g)].some(([, key = '']) => !identifierPattern.test(key));
  });
}

const stemsOf = (text: string): readonly string[] =>
  (text.match(/[A-Z]?[a-z]{3,}/g) ?? []).map((word) => word.toLowerCase().replace(/(?:ie[sd]|ed|[ey]s?|s)$/, ''));

/**
 * Whether each of `rows` has a label for a write to another table. A label names the function that wrote, as `revoked` does, or
 * that table and something more, as `key.remove` does. A row's own status is no label.
 */
function labelsAnotherWrite(table: string, rows: readonly Row[], runs: readonly Run[]): boolean {
  const steps = runs.flatMap((run) => run.steps).filter(({ store }) => store === 'sql');
  const others = steps.filter((step) => step.effect === 'write' && !involvesTable(step, table));
  const subjects = new Set(others.flatMap(({ tables = [] }) => tables.flatMap(stemsOf)));
  const verbs = new Set(others.flatMap(({ stack }) => stack.flatMap((frame) => stemsOf(frame.function.split('.').at(-1) ?? '')[0] ?? [])));
  const isLabel = ([column, value]: readonly [string, string]) => {
    const words = /^[\w.: -]{1,80}$/.test(value) && !/^stat(?:us|e)$/.test(column) ? stemsOf(value) : [];
    return words.some((word) => verbs.has(word) || (words.length > 1 && subjects.has(word)));
  };
  return rows.length > 0 && rows.every((row) => Object.entries(row).some(isLabel));
}
