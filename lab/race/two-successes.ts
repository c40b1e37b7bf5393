/** Judges the harm when two recorded calls both succeed and leave valid rows, although every serial order rejects one. */
import type { ModifiedRow } from '../oracles/race/changes';
import { isId } from '../oracles/race/outcome';
import { type DoubleSuccess, nonAmountColumnPattern } from '../oracles/race/successes';
import { holdsAmount } from '../oracles/race/table-use';
import type { RecordedCall, Scenario } from './scenario';

/**
 * Rates two calls that both succeeded although one should have been rejected:
 * - `harmful`: the calls are different operations, or both get something that only one may have.
 * - `harmless`: the same operation sets a status or deletes a row twice.
 * - `unclear`: for example, it looks harmless but the row holds an amount, like a prize collected twice.
 * `hasHistory` means that the calls left an extra audit log row.
 */
export function judgeSuccesses(
  a: RecordedCall,
  b: RecordedCall,
  derived: Scenario['derived'],
  successes: DoubleSuccess,
  hasHistory: boolean,
) {
  const { touched, winner, takesAmount, given } = successes;
  if (takesAmount || touched.some((row) => returnsStoredValue(row, given.plain))) return 'harmful';
  // Each call draws its own random bytes, so a new session token shows which of two equal requests won, although that does not matter.
  const isRepeat = successes.differsInNewToken && a.module === b.module && a.function === b.function && !differInArguments(a, b);
  if ((winner === 'unseen' || winner === 'credit' || isRepeat) && consumesOwnedToken(touched)) return 'unclear';
  if (touched.some((row) => [a, b].every((call) => redeemsCode(row, call) || claimsUnspecifiedRow(row, call, given.all)))) return 'harmful';
  if (isNamedForSpending([a, b], successes)) return 'harmful';
  // A double delete is harmless: in a serial order the second one merely finds nothing.
  if (touched.length > 0 && touched.every(({ after }) => !after)) return 'harmless';
  // The two orders may differ only in a column like `approved_by_id`, as when two admins approve an order, or in a note. That counts as one
  // operation done twice if audit rows preserve both versions. For a pair that no test makes, the `approved_by_id` case needs no audit
  // rows.
  const isOneStep = winner === 'credit' ? derived || hasHistory : winner === 'remarks' && hasHistory && a.function === b.function;
  if (winner !== 'unseen') return isOneStep && touched.some(setsStatus) ? 'unclear' : 'harmful';
  // Both orders leave the same rows. Different calls from one test still count as different operations. In a pair that no test makes, they
  // are taken as synonyms, such as `cancel(order)` and `move(order, :cancelled)`.
  if (!derived && (a.module !== b.module || a.function !== b.function || differInArguments(a, b))) return 'harmful';
  return touched.some(({ before }) => holdsAmount(withoutIds(before))) ? 'unclear' : 'harmless';
}

const withoutIds = (row: ModifiedRow['before']) => Object.fromEntries(Object.entries(row).filter(([, value]) => !isId(value)));

/**
 * Whether the calls' results (`given`) contain an unchanged value of the row, such as a code or an amount. Ignores 0 and 1, which may be
 * row counts. False if the results contain the primary key, since the call then just returns the row.
 */
function returnsStoredValue({ key, before, after = before, columns }: ModifiedRow, given: readonly string[]): boolean {
  const isHeld = ([column, value]: readonly [string, string]) =>
    !columns.includes(column) && given.includes(value) && !/^[01]$/.test(value) && !nonAmountColumnPattern.test(column);
  return !given.includes(key ?? '') && Object.entries(after).some(isHeld);
}

/**
 * Whether the calls delete a token row and update the row that it references, as a confirmation link does. That update is presumably the
 * token's only effect, and the rows show that it was not doubled. False for vouchers, coupons and codes.
 */
function consumesOwnedToken(touched: readonly ModifiedRow[]): boolean {
  const isOwned = ({ before }: ModifiedRow) => touched.some(({ after, key = '' }) => after && Object.values(before).includes(key));
  const deleted = touched.filter(({ after }) => !after);
  return deleted.length > 0 && deleted.every((row) => isOwned(row) && !spendableTablePattern.test(row.table));
}

/** Whether a value is a one-way marker (a boolean, a time or NULL) rather than one of several statuses. */
const isOneWayMarker = (value: string | undefined): boolean => /^(?:NULL|true|false|\d{4}-\d\d-\d\d.*)$/.test(value ?? '');
const setsStatus = ({ before, after, columns }: ModifiedRow): boolean =>
  columns.some((name) => before[name] !== 'NULL' && !isOneWayMarker(after?.[name]));

const literalsOf = ({ text = '', parameters = text }: RecordedCall): readonly string[] =>
  parameters.match(/"(?:[^"\\]|\\.)*"|<<[\d, ]+>>|\b\d+\b/g) ?? [];
const hasLiteral = (call: RecordedCall, value: string): boolean => literalsOf(call).some((text) => text === value || text === `"${value}"`);
/**
 * The maximum length of a redeemable code. A longer string is assumed to be a token from a private link, which no second person could use.
 */
const maxCodeLength = 20;

/**
 * Whether the call presents a code instead of the row's id, and the row is then deleted or marked as used. The code may be stored as a
 * hash.
 */
function redeemsCode(row: ModifiedRow, call: RecordedCall): boolean {
  const { key, after, columns } = row;
  if ((key !== undefined && /^\d+$|^[\da-f-]{36}$/.test(key) && hasLiteral(call, key)) || setsStatus(row)) return false;
  const isStored = (text: string) => columns.some((column) => after?.[column] === text);
  const texts = literalsOf(call).flatMap((literal) => (/^\d/.test(literal) ? [] : [literal.replace(/^"|"$/g, '')]));
  const isGone = !after || columns.some((column) => after[column] === 'NULL');
  return texts.some((text) => !isId(text) && !isStored(text) && (isGone || text.length <= maxCodeLength));
}

/**
 * Whether the call returns a row that its arguments do not identify, as when two workers each ask for the next job and get the same one.
 */
function claimsUnspecifiedRow({ key, before }: ModifiedRow, call: RecordedCall, given: readonly string[]): boolean {
  const isTold =
    literalsOf(call).some((text) => text.length > maxCodeLength) || Object.values(before).some((value) => hasLiteral(call, value));
  return call.text !== undefined && !isTold && key !== undefined && given.includes(key);
}

const wholeWordPattern = (alternatives: string): RegExp => new RegExp(`(?<![a-z])(?:${alternatives})(?![a-z])`, 'i');
const spendingWordPattern = wholeWordPattern('(?<!last_)used|redeem(?:ed)?|consumed?|claim(?:ed)?|spen[dt]|reserved?|locked');
const spendableTablePattern = wholeWordPattern('vouchers?|coupons?|codes?|otps?');

/**
 * Whether function, error, column or table names suggest using something up. Redeeming a voucher by id and publishing a post change rows in
 * the same way, so only names tell them apart. A match raises the harm; no match does not lower it.
 */
export function isNamedForSpending(calls: readonly Pick<RecordedCall, 'function'>[], { touched, refusals }: DoubleSuccess): boolean {
  const reasons = refusals.flatMap(
    (answer) => /^(?:\{:ok, )?(?:\{:error, )?(?:%Ash[\w.]+\{errors: \[)?(:\w+|"[^"]*")/.exec(answer)?.[1] ?? [],
  );
  const set = touched.flatMap(({ after, columns }) =>
    columns.flatMap((name) => (after?.[name] === 'NULL' ? [] : [name, /^\w*$/.exec(after?.[name] ?? '')?.[0] ?? ''])),
  );
  return (
    calls.every((call) => spendingWordPattern.test(call.function)) ||
    [...reasons, ...set].some((text) => spendingWordPattern.test(text)) ||
    touched.some(({ table }) => spendableTablePattern.test(table))
  );
}

/**
 * Whether the calls' arguments differ as source text, ignoring a trailing keyword list of options such as a request id. False if a call has
 * no source, or has a preload or `%{row | field: …}`, since two structs of the same row may differ in just that.
 */
function differInArguments(a: RecordedCall, b: RecordedCall): boolean {
  const [x, y] = [a, b]
    .map((call) => call.parameters ?? call.text)
    .map((text) => (/\) \| |\.preload\(/.test(text ?? '') ? undefined : text?.replace(/, \[(?:\w+: [^[\]]*)?\]\)$/, ')')));
  return x !== undefined && y !== undefined && x !== y;
}
