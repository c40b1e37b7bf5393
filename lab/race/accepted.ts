/** Which failures are counted but not reported. */
import { type Change, isNumber, isValueChange } from '../oracles/race/changes';
import { isOrdering } from '../oracles/race/harm';
import type { Failed, FailureKind } from '../oracles/race/verdict';
import type { Call, Scenario } from './scenario';

/** Nobody chose the recorded pairs, and most such failures of theirs are a double delete or a unique index at work. */
export function acceptedKinds({ accept, a }: Pick<Scenario, 'accept' | 'a'>): readonly FailureKind[] {
  return accept ?? (a.kind === 'recorded' ? ['hangs', 'raises', 'answers'] : []);
}

/**
 * Two calls that both succeed may leave the same rows as one does. That matters if they are different requests, or if each gets what only one
 * may have, and then only an explicit `accept` hides it. One request that sets a status twice, as in a double cancel, stays accepted.
 */
export function isAccepted(scenario: Pick<Scenario, 'accept' | 'a' | 'b'>, { kind, bothSucceed, written }: Failed): boolean {
  const { accept, a, b } = scenario;
  if (!acceptedKinds(scenario).includes(kind)) return false;
  if (accept !== undefined || kind !== 'answers' || !bothSucceed || a.kind !== 'recorded') return true;
  return !(bothSucceed.isWinnerStored || differ(a, b) || isUsedUp(a.function, written, bothSucceed.refusals));
}

/** `%{row | field: …}` in the arguments is a preload or a virtual field, in which two structs of one row may differ. */
function differ(a: Call, b: Call): boolean {
  const nameOf = (call: Call) => call.kind === 'recorded' && `${call.module}.${call.function}`;
  const areComparable = [a, b].every(({ text }) => text !== undefined && !text.includes(') | '));
  return nameOf(a) !== nameOf(b) || (areComparable && a.text !== b.text);
}

const words = (alternatives: string): RegExp => new RegExp(`(?<![a-z])(?:${alternatives})(?![a-z])`, 'i');

const usingUp = words('(?<!last_)used|use|redeem(?:ed)?|consumed?|claim(?:ed)?|spen[dt]|taken?|pop|reserved?|booked');
const singleUse = words('tokens?|vouchers?|coupons?|otps?|nonces?|codes?|magic_links?|resets?|challenges?');
const secretOfRow = words('token|otp|nonce');
/** Doing one of these twice gives nobody anything. */
const managing = words(
  'delete|remove|destroy|revoke|discard|cancel|purge|prune|clear|release|expire|invalidate|archive|(?:de)?activate|enable|disable|suspend|pause|publish|approve|log_?out|sign_?out',
);
const enumeration = /(?:^|_)(?:id|at|status|state|stage|phase|role|kind|type|version|priority|visibility)$/;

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
  const reasons = refusals.flatMap((answer) => /^(?:\{:ok, )?(?:\{:error, )?(:\w+|"[^"]*")/.exec(answer)?.[1] ?? []);
  return (
    [name, ...reasons, ...set.flatMap(({ column, got }) => (/^\w+$/.test(got) ? [column, got] : [column]))].some((text) =>
      usingUp.test(text),
    ) ||
    [...shrunk, ...values].some(({ table }) => singleUse.test(table)) ||
    values.some(({ column, got }) => got === 'NULL' && singleUse.test(column)) ||
    shrunk.some(({ columns }) => [name, ...columns].some((text) => secretOfRow.test(text)))
  );
}
