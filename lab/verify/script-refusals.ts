/** Distinguishes a refusal that a scripted drill expects, such as a second attempt to take a held lock, from a loss of availability. */
import { truncateLine } from '../../core/text/words';
import { hasRaised, isFailure, isOutage, isSuccess, mayBeRefusal } from '../history/result';
import type { Loss, ScriptCall } from './result';

interface Refusal extends Loss {
  readonly isLoss: boolean;
}

type Calls = readonly ScriptCall[];

/**
 * Returns a refusal of `callee` in the new version's run where it succeeded in the old one. `hasFailed` is whether the old version failed
 * the drill.
 */
export function newRefusal(callee: string, before: Calls, after: Calls, hasFailed: boolean): Refusal | undefined {
  const wasTagged = before.some((call) => call.callee === callee && isSuccess(call.class));
  const succeeds = (call: ScriptCall) => call.callee === callee && !isFailure(call.class) && !(wasTagged && mayBeRefusal(call.class));
  const successes = before.filter(succeeds);
  const refusals = (['whole', 'larger'] as const).flatMap((side) => {
    const calls = after.filter((call) => call.callee === callee && call.side === side);
    const last = calls.at(-1);
    if (!last || calls.some(succeeds) || !successes.some((call) => call.side === side)) return [];
    const [earlier, later] = [after.slice(0, after.indexOf(last)), after.slice(after.indexOf(last))];
    const nextOther = later.findIndex((call) => call.callee !== callee);
    const recovers = later.slice(0, nextOther < 0 ? undefined : nextOther).some((call) => call.side === 'whole' && succeeds(call));
    // An earlier success usually explains a refusal, as when a lock is already taken. That does not apply to a role check such as
    // `leader?`, recognised as a predicate that the old version answered positively on both sides of a cut.
    const isRole = callee.endsWith('?') && side === 'larger' && successes.some((call) => call.side === 'smaller');
    const isUsedUp = earlier.some(succeeds) && !recovers && !isRole;
    const isExplained = isUsedUp || (hasFailed && successesMayBeTheBug(successes, before));
    const where = side === 'larger' ? 'on the larger side' : 'without a fault';
    const isCrash = hasRaised(last.class);
    return {
      isCrash,
      message: `${callee} succeeded ${where}, and ${isCrash ? 'now crashes' : 'is now refused'}: ${truncateLine(last.answer, 80)}.`,
      isLoss: !isExplained || isOutage(last.class),
    };
  });
  return refusals.find(({ isLoss }) => isLoss) ?? refusals[0];
}

/**
 * Whether the old version's successes may have been the bug itself, so that refusing them is the fix. Each must be the last call before the
 * script failed, or look like a stale read with the same function and side as that last call.
 */
function successesMayBeTheBug(successes: Calls, before: Calls): boolean {
  const final = before.at(-1);
  const followsChange = before.some(({ callee }) => callee !== final?.callee);
  const isRead = ({ answer }: ScriptCall) => answer === 'true' || (followsChange && answer !== ':ok' && answer === successes[0]?.answer);
  return successes.every((call) => call === final || (call.callee === final?.callee && call.side === final.side && isRead(call)));
}
