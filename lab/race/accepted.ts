/** Which failures are counted but not reported. */
import { type Change, isNumber, isValueChange } from '../oracles/race/changes';
import { enumeration } from '../oracles/race/handout';
import { isOrdering } from '../oracles/race/harm';
import type { Failed, FailureKind } from '../oracles/race/verdict';
import type { Call, Scenario } from './scenario';

/** Nobody chose the recorded pairs, and most such failures of theirs are a double delete or a unique index at work. */
export function acceptedKinds({ accept, a }: Pick<Scenario, 'accept' | 'a'>): readonly FailureKind[] {
  return accept ?? (a.kind === 'recorded' ? ['hangs', 'raises', 'answers'] : []);
}

type Calls = Pick<Scenario, 'accept' | 'a' | 'b' | 'derived'>;

export function isAccepted(scenario: Calls, failed: Failed): boolean {
  return (
    acceptedKinds(scenario).includes(failed.kind) && twoSuccesses(scenario, failed) !== 'harmful' && !failsValidRequest(scenario, failed)
  );
}

/** An optimistic lock, a serializable transaction and a lock that does not wait raise by design, for the caller to try again. */
const asksForRetry = /stale|serializ|lock_not_available|lock_timeout|query_canceled|\bbusy\b|is locked/i;
/** An interleaving may reach a mock in a way that its test did not. */
const lacksAnswer = /UnexpectedCall|\b(?:mock|stub)s?\b/i;

/** Such as two new rows that get one slug. A double delete or a double submit loses nothing: any serial order leaves the rows of one call too. */
function failsValidRequest({ accept }: Calls, { losesRequest, run }: Failed): boolean {
  const exceptions = Object.values(run.answers).flatMap((answer) => ('raised' in answer ? [`${answer.raised} ${answer.message}`] : []));
  return accept === undefined && losesRequest === true && exceptions.some((text) => !asksForRetry.test(text) && !lacksAnswer.test(text));
}

/**
 * Two recorded calls that both succeed may leave the same rows as one does. That is harmful if they are different requests, or if each gets what
 * only one may have. It is harmless if one request plainly sets a status twice, as in a double cancel. A prize that is collected twice looks like
 * that in its rows, so the rest is unclear. Undefined for other failures, and with an explicit `accept`.
 */
export function twoSuccesses(
  { accept, a, b, derived }: Calls,
  { kind, bothSucceed, written }: Failed,
): 'harmful' | 'unclear' | 'harmless' | undefined {
  if (accept !== undefined || kind !== 'answers' || !bothSucceed || a.kind !== 'recorded' || b.kind !== 'recorded') return undefined;
  const { isWinnerStored, handsOut, refusals } = bothSucceed;
  const names = [a.function, b.function];
  const setsStatus = names.some((name) => managing.test(name) || marking.test(name));
  if (names.every((name) => isUsedUp(name, written, refusals))) return 'harmful';
  // The rows are those of a serial order, in which the later delete only finds nothing.
  if (names.every((name) => deleting.test(name)) && !handsOut) return 'harmless';
  // Two admins who approve one order differ only in who is noted for it. A lock has a holder, and `set` names no status.
  if (isWinnerStored) return derived === 'sibling' && setsStatus && !words('lock|set').test(a.function) ? 'unclear' : 'harmful';
  // Derived calls that leave the same rows in either order are one request, such as `cancel(order)` and `move(order, :cancelled)`.
  if (!derived && (a.module !== b.module || a.function !== b.function)) return 'harmful';
  if (setsStatus) return handsOut ? 'unclear' : 'harmless';
  return handsOut || (!derived && differInArguments(a, b)) ? 'harmful' : 'unclear';
}

/**
 * Options that leave no trace in the rows, such as a request id, make no other request. Nor does `%{row | field: …}`: it is a preload or a virtual
 * field, in which two structs of one row may differ.
 */
function differInArguments(a: Call, b: Call): boolean {
  const [x, y] = [a, b].map(({ text }) => (text?.includes(') | ') ? undefined : text?.replace(/, \[(?:\w+: [^[\]]*)?\]\)$/, ')')));
  return x !== undefined && y !== undefined && x !== y;
}

const words = (alternatives: string): RegExp => new RegExp(`(?<![a-z])(?:${alternatives})(?![a-z])`, 'i');

const usingUp = words('(?<!last_)used|use|redeem(?:ed)?|consumed?|claim(?:ed)?|spen[dt]|taken?|pop|reserved?|booked');
const singleUse = words('tokens?|vouchers?|coupons?|otps?|nonces?|codes?|magic_links?|resets?|challenges?');
const secretOfRow = words('token|otp|nonce');
/** Doing one of these twice gives nobody anything. */
const managing = words(
  'delete|remove|destroy|revoke|discard|cancel|close|purge|prune|clear|release|expire|invalidate|archive|(?:de)?activate|enable|disable|suspend|pause|publish|approve|log_?out|sign_?out|(?:update|change)_(?:user_)?email|email_change|confirm_(?:user|email|account)',
);
const deleting = words('delete|remove|destroy');
/** These only set or undo a status, unless they use something up, as `mark_used` does. */
const marking = words(
  'mark|set|confirm|complete|finish|resolve|reject|decline|dismiss|hide|lock|block|ban|reopen|restore|un(?!lock|i)[a-z]+',
);

/** Whether the calls take from an amount, or consume something that works once. Only names tell the latter from a status. */
function isUsedUp(name: string, written: readonly Change[], refusals: readonly string[]): boolean {
  const values = written.filter(isValueChange);
  const changesAmount = values.some(
    ({ table, column, got, wanted }) => isNumber(got) && isNumber(wanted) && !enumeration.test(column) && !isOrdering(table, column),
  );
  if (changesAmount) return true;
  if (managing.test(name)) return false;
  const shrunk = written.flatMap((change) => (!isValueChange(change) && change.got < change.wanted ? [change] : []));
  const set = values.filter(({ got }) => got !== 'NULL');
  const reasons = refusals.flatMap(
    (answer) => /^(?:\{:ok, )?(?:\{:error, )?(?:%Ash[\w.]+\{errors: \[)?(:\w+|"[^"]*")/.exec(answer)?.[1] ?? [],
  );
  return (
    [name, ...reasons, ...set.flatMap(({ column, got }) => (/^\w+$/.test(got) ? [column, got] : [column]))].some((text) =>
      usingUp.test(text),
    ) ||
    [...shrunk, ...values].some(({ table }) => singleUse.test(table)) ||
    values.some(({ column, got }) => got === 'NULL' && singleUse.test(column)) ||
    shrunk.some(({ columns }) => [name, ...columns].some((text) => secretOfRow.test(text)))
  );
}
