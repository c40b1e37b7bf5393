/** Finds a change that passes a drill by doing less. What a minority refuses is no loss. */
import { shortened } from '../../core/text/words';
import { isOtherTag, isRefusal, isSuccess } from './answers';
import type { Changes, Check, Reason, ScriptCall } from './result';

/** A loss must show in every run, since a busy machine can delay one takeover. */
export function drillLosses(old: Check, now: Check): Changes {
  const losses: string[] = [];
  const others: Reason[] = [];
  for (const what of new Set(old.services?.flatMap((service) => (service.isProvided ? service.what : [])))) {
    const seen = now.services?.filter((service) => service.what === what) ?? [];
    if (seen.some(({ isProvided }) => isProvided)) continue;
    if (seen.length > 0) losses.push(`the larger side no longer ${what}.`);
    else if (now.status === 'passed')
      others.push({ kind: 'unknown', message: `the runs did not show whether the larger side still ${what}.` });
  }
  for (const what of new Set(now.status === 'passed' ? now.services?.map((service) => service.what) : [])) {
    const [former = [], present = []] = [old, now].map(({ services }) => services?.filter((service) => service.what === what));
    if ([...former, ...present].some(({ isProvided }) => isProvided)) continue;
    const lack = `the larger side never ${what}`;
    // The bug may have ended the old run before its fault.
    if (former.length > 0) others.push({ kind: 'note', message: `${lack}, as before.` });
    else if (now.acceptUnavailable) losses.push(`${lack}.`);
    else others.push({ kind: 'unknown', message: `${lack}, and the old version's runs did not show whether it did.` });
  }
  if (now.kind === 'drill' && now.status === 'passed' && old.watchesOwnCode && !now.watchesOwnCode)
    others.push({ kind: 'unknown', message: 'the names and groups that it watched are gone, so it checks nothing of your code.' });
  const [before = []] = old.calls ?? [];
  for (const callee of new Set(before.map((call) => call.callee))) {
    const lost = now.calls?.map((after) => lostCall(callee, before, after, old.status === 'failed')) ?? [];
    if (lost[0] && lost.every(Boolean)) losses.push(lost[0]);
  }
  return { losses, others };
}

/** These errors say that the call could not be served, where others say that the request was wrong. */
const outage = /unavailable|quorum|majority|minority|partition|timeout|nodedown|noconnection|no_leader|read_only/;

/** A script often demands a refusal, such as that of a second claim. So a refusal is a loss only where no earlier success explains it. */
function lostCall(callee: string, before: readonly ScriptCall[], after: readonly ScriptCall[], hasFailed: boolean): string | undefined {
  const [former, present] = [before.filter((call) => call.callee === callee), after.filter((call) => call.callee === callee)];
  const wasTagged = former.some(({ answer }) => isSuccess(answer));
  const succeeds = ({ hasReturned, answer }: ScriptCall) => hasReturned && !isRefusal(answer) && !(wasTagged && isOtherTag(answer));
  const successes = former.filter(succeeds);
  // The only success, directly before the script failed, may be the very bug. So may a predicate that was read on several nodes.
  const final = before.at(-1);
  const isFinal = (call: ScriptCall) => call === final || (call.answer === 'true' && call.side === final?.side);
  const mayBeBug = hasFailed && final?.callee === callee && successes.every(isFinal);
  for (const side of ['whole', 'larger'] as const) {
    const calls = present.filter((call) => call.side === side);
    const last = calls.at(-1);
    if (!last || calls.some(succeeds) || !successes.some((call) => call.side === side)) continue;
    const isExplained = mayBeBug || present.slice(0, present.indexOf(last)).some(succeeds);
    if (!isExplained || !last.hasReturned || outage.test(last.answer))
      return `${callee} succeeded ${side === 'larger' ? 'on the larger side' : 'without a fault'}, and is now refused: ${shortened(last.answer, 80)}.`;
  }
  return undefined;
}
