/** Detects a change that passes a drill by giving up availability. Refusals on the minority side of a cut do not count. */
import type { BehaviourChanges, Check, Loss, VerdictReason } from './result';
import { newRefusal } from './script-refusals';
import { hasHeld } from './status';

/**
 * Compares a drill's availability in both versions. A service counts as lost only if no run of the new version provided it, because a busy
 * machine can delay one failover.
 */
export function drillLosses(old: Check, now: Check): BehaviourChanges {
  const dead = now.basics?.find(({ what, isProvided }) => !isProvided && old.basics?.some((each) => each.what === what && each.isProvided));
  if (dead && now.status !== 'skipped')
    return { losses: [], others: [{ kind: 'worse', message: `no node ${dead.what} any more, even without a fault.` }] };
  const losses: Loss[] = [];
  const others: VerdictReason[] = [];
  for (const what of new Set(old.services?.flatMap((service) => (service.isProvided ? service.what : [])))) {
    const seen = now.services?.filter((service) => service.what === what) ?? [];
    if (seen.some(({ isProvided }) => isProvided)) continue;
    if (seen.length > 0) losses.push({ message: `the larger side no longer ${what}.` });
    else if (hasHeld(now)) others.push({ kind: 'unknown', message: `the runs did not show whether the larger side still ${what}.` });
  }
  for (const what of new Set(hasHeld(now) ? now.services?.map((service) => service.what) : [])) {
    const [former = [], present = []] = [old, now].map(({ services }) => services?.filter((service) => service.what === what));
    if ([...former, ...present].some(({ isProvided }) => isProvided)) continue;
    const lack = `the larger side never ${what}`;
    // `former` can be empty: the bug may have ended the old version's run before the fault was injected.
    if (former.length > 0) others.push({ kind: 'note', isAsBefore: true, message: `${lack}, as before.` });
    else if (now.acceptUnavailable) losses.push({ message: `${lack}.` });
    else others.push({ kind: 'unknown', message: `${lack}, and the old version's runs did not show whether it did.` });
  }
  if (now.kind === 'drill' && hasHeld(now) && old.watchesOwnCode && !now.watchesOwnCode)
    others.push({ kind: 'unknown', message: 'the names and groups that it watched are gone, so it checks nothing of your code.' });
  const [before = []] = old.calls ?? [];
  for (const callee of new Set(before.map((call) => call.callee))) {
    const refusals = now.calls?.map((after) => newRefusal(callee, before, after, old.status === 'failed')) ?? [];
    const [first] = refusals;
    if (!first || !refusals.every(Boolean)) continue;
    if (refusals.every((refusal) => refusal?.isLoss)) losses.push(first);
    else others.push({ kind: 'note', message: `${first.message} The script may demand that; if not, assert the success.` });
  }
  return { losses, others };
}
