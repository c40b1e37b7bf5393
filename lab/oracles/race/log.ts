/** Recognises rows that only log a step, by how the calls use their table and by what they hold. The table's name plays no part. */
import type { Run } from '../../history/race';
import { isNumber } from './changes';
import { involvesTable } from './durable';
import type { Row } from './outcome';

const identifierPattern = /(?:^|_)(?:id|at|version)$/;

/** Whether the row holds a quantity of any size, also in JSON or a composite such as money, or a fresh value such as a token. */
export function holdsValue(row: Row): boolean {
  return Object.entries(row).some(([column, value]) => {
    if (identifierPattern.test(column)) return false;
    if (isNumber(value) || /^<(?:varies|id)>$|^\(.*\d|^-?\p{Sc}\d/u.test(value)) return true;
    return [...value.matchAll(/"(\w+)": ?"?-?\d+(?:\.\d+)?"?[,}]/g)].some(([, key = '']) => !identifierPattern.test(key));
  });
}

const stemsOf = (text: string): readonly string[] =>
  (text.match(/[A-Z]?[a-z]{3,}/g) ?? []).map((word) => word.toLowerCase().replace(/(?:ie[sd]|ed|[ey]s?|s)$/, ''));

/**
 * Whether the calls only ever insert into `table`, and each of `rows` has a label for a write to another table. A label names the function
 * that wrote, as `revoked` does, or that table and something more, as `key.remove` does. A row's own status is no label.
 */
export function labelsAnotherWrite(table: string, rows: readonly Row[], runs: readonly Run[]): boolean {
  const steps = runs.flatMap((run) => run.steps).filter(({ store }) => store === 'sql');
  if (steps.some((step) => involvesTable(step, table) && !step.label.startsWith('INSERT'))) return false;
  const others = steps.filter((step) => step.effect === 'write' && !involvesTable(step, table));
  const subjects = new Set(others.flatMap(({ tables = [] }) => tables.flatMap(stemsOf)));
  const verbs = new Set(others.flatMap(({ stack }) => stack.flatMap((frame) => stemsOf(frame.function.split('.').at(-1) ?? '')[0] ?? [])));
  const isLabel = ([column, value]: readonly [string, string]) => {
    const words = /^[\w.: -]{1,80}$/.test(value) && !/^stat(?:us|e)$/.test(column) ? stemsOf(value) : [];
    return words.some((word) => verbs.has(word) || (words.length > 1 && subjects.has(word)));
  };
  return rows.length > 0 && rows.every((row) => Object.entries(row).some(isLabel));
}
