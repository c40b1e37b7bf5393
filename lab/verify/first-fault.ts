/** A script that stops before its first fault at the old commit has not shown what that fault does there. */
import type { DrillHistory, Timeline } from '../history/drill';
import { replay } from '../oracles/drill/state';
import type { Check, VerdictReason } from './result';

/** Returns the repetitions in which the drill's script injected a fault. */
export const repetitionsWithFault = ({ clusters }: DrillHistory): readonly number[] =>
  clusters.filter(hasScriptedFault).map(({ repetition }) => repetition);

function hasScriptedFault(timeline: Timeline): boolean {
  for (const [event, { scenario, fault }] of replay(timeline)) {
    if (scenario !== 'steps') continue;
    if (fault) return true;
    if (event.type === 'script-end' || event.type === 'scenario-end') break;
  }
  return false;
}

/**
 * Returns `old` without the failures of runs that stopped before the first fault. The script has faults if the working tree's runs
 * injected one, which also covers a fault in a helper function.
 */
export function withoutEarlyStops(old: Check, now: Check): Check {
  if (!now.faultedRepetitions?.length) return old;
  const failures = old.failures.flatMap((failure) => {
    const repetitions = 'repetitions' in failure ? failure.repetitions.filter((each) => old.faultedRepetitions?.includes(each)) : [];
    return repetitions.length > 0 ? { ...failure, repetitions } : [];
  });
  return { ...old, failures };
}

export function earlyStopReasons(old: Check, now: Check, ref: string): readonly VerdictReason[] {
  if (old.failures.length === 0 || withoutEarlyStops(old, now).failures.length > 0) return [];
  const message =
    `it stopped at ${ref} before its first fault, so it did not show what the fault does there.\n` +
    'Make the steps before the fault pass on both versions, or first commit what they need, without the fix. ' +
    'If that early failure is the bug, verify it with a drill that has no fault.';
  return [{ kind: 'unknown', message }];
}
