/** Whether it matters that two recorded calls both succeed, where the rows are sound and any serial order refuses one. */
import type { Touched } from '../oracles/race/changes';
import { isId } from '../oracles/race/outcome';
import { enumeration, type Successes } from '../oracles/race/successes';
import { holdsAmount } from '../oracles/race/weigh';
import type { RecordedCall, Scenario } from './scenario';

/**
 * It is harmful if the calls are different requests, or if each gets what only one may have. It is harmless if one request sets a status or deletes
 * a row twice. A prize that is collected twice looks like that, so with an amount in the row it is unclear. `hasHistory`: each call has left a row that
 * records its step.
 */
export function judgeSuccesses(a: RecordedCall, b: RecordedCall, derived: Scenario['derived'], successes: Successes, hasHistory: boolean) {
  const { touched, winner, takesAmount, given } = successes;
  if (takesAmount || touched.some((row) => handsOut(row, given.plain))) return 'harmful';
  if ((winner === 'unseen' || winner === 'credit') && isLink(touched)) return 'unclear';
  if (touched.some((row) => [a, b].every((call) => isCode(row, call) || isPicked(row, call, given.all)))) return 'harmful';
  if (isNamedForSpending([a, b], successes)) return 'harmful';
  // The later delete of a serial order only finds nothing.
  if (touched.length > 0 && touched.every(({ after }) => !after)) return 'harmless';
  // Two admins who approve one order differ only in who is noted for it, and a history keeps the remarks of both.
  const isOneStep = winner === 'credit' ? derived || hasHistory : winner === 'remarks' && hasHistory && a.function === b.function;
  if (winner !== 'unseen') return isOneStep && touched.some(setsStatus) ? 'unclear' : 'harmful';
  // Derived calls that leave the same rows in either order are one request, such as `cancel(order)` and `move(order, :cancelled)`.
  if (!derived && (a.module !== b.module || a.function !== b.function || differInArguments(a, b))) return 'harmful';
  return touched.some(({ before }) => holdsAmount(withoutIds(before))) ? 'unclear' : 'harmless';
}

const withoutIds = (row: Touched['before']) => Object.fromEntries(Object.entries(row).filter(([, value]) => !isId(value)));

/** An answer is something that the row held, such as a code or an amount. 0 and 1 are counts of rows, and an answer with the key is the row itself. */
function handsOut({ key, before, after = before, columns }: Touched, given: readonly string[]): boolean {
  const isHeld = ([column, value]: readonly [string, string]) =>
    !columns.includes(column) && given.includes(value) && !/^[01]$/.test(value) && !enumeration.test(column);
  return !given.includes(key ?? '') && Object.entries(after).some(isHeld);
}

/** A token is deleted and its owner is changed. What it granted is in the rows then, and there once. */
function isLink(touched: readonly Touched[]): boolean {
  const isOwned = ({ before }: Touched) => touched.some(({ after, key = '' }) => after && Object.values(before).includes(key));
  const deleted = touched.filter(({ after }) => !after);
  return deleted.length > 0 && deleted.every((row) => isOwned(row) && !spendable.test(row.table));
}

/** A flag, a time or an emptied column works one way, where a status is one of several. */
const isMark = (value: string | undefined): boolean => /^(?:NULL|true|false|\d{4}-\d\d-\d\d.*)$/.test(value ?? '');
const setsStatus = ({ before, after, columns }: Touched): boolean =>
  columns.some((name) => before[name] !== 'NULL' && !isMark(after?.[name]));

const literalsOf = ({ text = '', parameters = text }: RecordedCall): readonly string[] =>
  parameters.match(/"(?:[^"\\]|\\.)*"|<<[\d, ]+>>|\b\d+\b/g) ?? [];
const hasLiteral = (call: RecordedCall, value: string): boolean => literalsOf(call).some((text) => text === value || text === `"${value}"`);
/** A longer text is generated for a link, which only its holder can open twice. */
const longestCode = 20;

/** The caller shows a text in place of the row's id, and the row is then deleted or marked. The text may be stored as a hash. */
function isCode(row: Touched, call: RecordedCall): boolean {
  const { key, after, columns } = row;
  if ((key !== undefined && /^\d+$|^[\da-f-]{36}$/.test(key) && hasLiteral(call, key)) || setsStatus(row)) return false;
  const isStored = (text: string) => columns.some((column) => after?.[column] === text);
  const texts = literalsOf(call).flatMap((literal) => (/^\d/.test(literal) ? [] : [literal.replace(/^"|"$/g, '')]));
  const isGone = !after || columns.some((column) => after[column] === 'NULL');
  return texts.some((text) => !isId(text) && !isStored(text) && (isGone || text.length <= longestCode));
}

/** The call is told nothing of the row, and returns it: two workers get one job. */
function isPicked({ key, before }: Touched, call: RecordedCall, given: readonly string[]): boolean {
  const isTold =
    literalsOf(call).some((text) => text.length > longestCode) || Object.values(before).some((value) => hasLiteral(call, value));
  return call.text !== undefined && !isTold && key !== undefined && given.includes(key);
}

const words = (alternatives: string): RegExp => new RegExp(`(?<![a-z])(?:${alternatives})(?![a-z])`, 'i');
const spending = words('(?<!last_)used|redeem(?:ed)?|consumed?|claim(?:ed)?|spen[dt]|reserved?|locked');
const spendable = words('vouchers?|coupons?|codes?|otps?');

/** By its id, a voucher that is marked as used has the rows of a post that is marked as published. Names decide that alone, and only upwards. */
function isNamedForSpending(calls: readonly RecordedCall[], { touched, refusals }: Successes): boolean {
  const reasons = refusals.flatMap(
    (answer) => /^(?:\{:ok, )?(?:\{:error, )?(?:%Ash[\w.]+\{errors: \[)?(:\w+|"[^"]*")/.exec(answer)?.[1] ?? [],
  );
  const set = touched.flatMap(({ after, columns }) =>
    columns.flatMap((name) => (after?.[name] === 'NULL' ? [] : [name, /^\w*$/.exec(after?.[name] ?? '')?.[0] ?? ''])),
  );
  return (
    calls.every((call) => spending.test(call.function)) ||
    [...reasons, ...set].some((text) => spending.test(text)) ||
    touched.some(({ table }) => spendable.test(table))
  );
}

/**
 * Options that leave no trace in the rows, such as a request id, make no other request. Nor does `%{row | field: …}`: it is a preload or a virtual
 * field, in which two structs of one row may differ.
 */
function differInArguments(a: RecordedCall, b: RecordedCall): boolean {
  const [x, y] = [a, b]
    .map((call) => call.parameters ?? call.text)
    .map((text) => (text?.includes(') | ') ? undefined : text?.replace(/, \[(?:\w+: [^[\]]*)?\]\)$/, ')')));
  return x !== undefined && y !== undefined && x !== y;
}
