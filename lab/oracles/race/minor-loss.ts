/** Recognises missing rows that matter less than any other damage. Races and crashes both rank by it. */
import type { Run, Step } from '../../history/race';
import { type Change, isValueChange, referencedTable } from './changes';
import { involvesTable } from './durable';
import { isLogTable } from './log';
import type { Outcome } from './outcome';
import { isRead, rowsAddedTo } from './table-use';

const sessionTablePattern = /^(?:\w+\.)?(?:(?:user|account)s?_)?(?:tokens|sessions)$/;

const isLoss = (change: Change): boolean => !isValueChange(change) && change.got < change.wanted;

/** A missing token or session was never handed out, and signing in again creates another. */
export const isLostSignIn = (change: Change): boolean => isLoss(change) && sessionTablePattern.test(change.table);

/**
 * Whether the missing row is one that its next reader creates, such as a site's settings. In `whole`, a run with the outcome `expected`, a
 * function without parameters reads the empty table and inserts the row. So the row cannot belong to the call.
 */
export function isCreatedOnFirstUse(change: Change, whole: Run, expected: Outcome): boolean {
  const { table } = change;
  if (!isLoss(change) || expected.before[table]?.length) return false;
  const rows = rowsAddedTo(table, expected);
  const refersToOther = rows.flatMap(Object.values).some((value) => (referencedTable(value) ?? table) !== table);
  // The outermost frame is the call itself, whose work this would be.
  const helpersOf = ({ stack }: Step) =>
    stack
      .filter(({ own }) => own)
      .slice(0, -1)
      .map((frame) => frame.function);
  const readers = whole.steps.filter(isRead(table)).flatMap((step) => helpersOf(step).slice(0, 1));
  const writes = whole.steps.filter((step) => step.effect === 'write' && involvesTable(step, table));
  const isByReader = (write: Step) => helpersOf(write).some((name) => name.endsWith('/0') && readers.includes(name));
  return rows.length === 1 && !refersToOther && writes.length > 0 && writes.every(isByReader);
}

/** Besides those two: any other token, and an entry of a log. Such a loss keeps its severity, and only ranks lower. */
export const isMinorLoss = (change: Change, whole: Run, expected: Outcome): boolean =>
  isLostSignIn(change) ||
  (isLoss(change) && (change.table.endsWith('_tokens') || isLogTable(change.table))) ||
  isCreatedOnFirstUse(change, whole, expected);
