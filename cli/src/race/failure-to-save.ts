/** Which failure of a finding `--save` keeps. */
import type { RaceFailure } from '../../../lab/race/result';

/** In order of importance. */
const preferences: readonly ((failure: RaceFailure) => boolean)[] = [
  ({ raceFile }) => raceFile !== undefined,
  ({ severity }) => severity === 'error',
  // A race with another function may go on failing for that function's own finding.
  ({ calls }) => calls.a === calls.b,
  // A race at a limit rejects more wrong fixes: an atomic decrement ends a lost update, but still overdraws.
  ({ conflicts }) => conflicts?.bothSucceed === true,
];

/** Picks the best regression test from `failures`, which start with the most harmful. Undefined if all are information. */
export function failureToSave(failures: readonly RaceFailure[]): RaceFailure | undefined {
  const failing = failures.filter(({ severity }) => severity !== 'info');
  return preferences.reduce((left, isPreferred) => (left.some(isPreferred) ? left.filter(isPreferred) : left), failing)[0];
}
