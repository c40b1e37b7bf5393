/** A script often demands a refusal, such as that of a second claim. This tells such a refusal from a loss of availability. */
import { shortened } from '../../core/text/words';
import { isOtherTag, isRefusal, isSuccess } from './answers';
import type { ScriptCall } from './result';

interface Refusal {
  readonly message: string;
  readonly isLoss: boolean;
}

type Calls = readonly ScriptCall[];

/** These errors say that the call could not be served, where others say that the request was wrong. */
const outage =
  /unavailable|unreachable|quorum|majority|minority|partition|timeout|node_?down|noconnection|disconnected|degraded|replica|no_leader|read_only/;

/** Compares the calls of one function in a run of each version. `hasFailed` is about the old one. */
export function newRefusal(callee: string, before: Calls, after: Calls, hasFailed: boolean): Refusal | undefined {
  const wasTagged = before.some((call) => call.callee === callee && isSuccess(call.answer));
  const succeeds = (call: ScriptCall) =>
    call.callee === callee && call.hasReturned && !isRefusal(call.answer) && !(wasTagged && isOtherTag(call.answer));
  const successes = before.filter(succeeds);
  const refusals = (['whole', 'larger'] as const).flatMap((side) => {
    const calls = after.filter((call) => call.callee === callee && call.side === side);
    const last = calls.at(-1);
    if (!last || calls.some(succeeds) || !successes.some((call) => call.side === side)) return [];
    const [earlier, later] = [after.slice(0, after.indexOf(last)), after.slice(after.indexOf(last))];
    const nextOther = later.findIndex((call) => call.callee !== callee);
    const recovers = later.slice(0, nextOther < 0 ? undefined : nextOther).some((call) => call.side === 'whole' && succeeds(call));
    // A predicate that was true on both sides of a cut is a role, which no earlier call uses up.
    const isRole = callee.endsWith('?') && side === 'larger' && successes.some((call) => call.side === 'smaller');
    const isUsedUp = earlier.some(succeeds) && !recovers && !isRole;
    const isExplained = isUsedUp || (hasFailed && mayBeBug(successes, before));
    const where = side === 'larger' ? 'on the larger side' : 'without a fault';
    return {
      message: `${callee} succeeded ${where}, and is now refused: ${shortened(last.answer, 80)}.`,
      isLoss: !isExplained || !last.hasReturned || outage.test(last.answer),
    };
  });
  return refusals.find(({ isLoss }) => isLoss) ?? refusals[0];
}

/** The only success, directly before the script failed, may be the very bug. So may a stale value that several nodes returned then. */
function mayBeBug(successes: Calls, before: Calls): boolean {
  const final = before.at(-1);
  const followsChange = before.some(({ callee }) => callee !== final?.callee);
  const isRead = ({ answer }: ScriptCall) => answer === 'true' || (followsChange && answer !== ':ok' && answer === successes[0]?.answer);
  return successes.every((call) => call === final || (call.callee === final?.callee && call.side === final.side && isRead(call)));
}
