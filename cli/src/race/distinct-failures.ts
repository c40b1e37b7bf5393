/** Which failures of a finding `--save` keeps. */
import type { RaceFailure } from '../../../lab/race/result';

/**
 * Deduplicates failures that have the same calls, steps and kind of damage, ignoring numbers. The others are kept, because one fix may not
 * cover them all: an atomic decrement ends a lost update, but still overdraws at the limit.
 */
export function distinctFailures(failures: readonly RaceFailure[]): readonly RaceFailure[] {
  const distinct = new Map<string, RaceFailure>();
  for (const failure of failures.filter(({ severity }) => severity !== 'info')) {
    const { calls, kind, message, steps, differences } = failure;
    const taken = steps.map(({ label, place }) => `${label} ${place?.path}:${place?.line}`);
    const subjects = differences.map((line) => /^[\w.]*/.exec(line)?.[0]);
    const sets = [[calls.a, calls.b], taken, subjects].map((list) => [...new Set(list)].sort());
    const key = JSON.stringify([kind, message.replace(/-?\d+/g, ''), sets]);
    if (!distinct.get(key)?.raceFile) distinct.set(key, failure);
  }
  return [...distinct.values()];
}
