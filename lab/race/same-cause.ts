/** If a web request fails because a function that it calls has a race, reports both failures as one, at that function. */
import type { Place } from '../history/place';
import type { RaceFailure, ScenarioResult } from './result';

const isRequest = ({ scenario: { a } }: ScenarioResult) => a.kind === 'recorded' && a.parameters !== undefined;
const isSamePlace = (x: Place | undefined, y: Place | undefined) => x !== undefined && x.path === y?.path && x.line === y.line;

/**
 * Moves a request's failure to the location of the call failure that explains it, and ranks it after that failure. One finding, suppression
 * comment or baseline entry then covers both.
 */
export function withSharedCauses(results: readonly ScenarioResult[]): ScenarioResult[] {
  const ofCalls = results.flatMap((result) => (isRequest(result) ? [] : result.failures));
  const moved = (failure: RaceFailure): RaceFailure => {
    const call = ofCalls.find((other) => hasSameCause(other, failure));
    return call ? { ...failure, place: call.place, rank: Math.max(failure.rank, call.rank + 0.5) } : failure;
  };
  return results.map((result) => (isRequest(result) ? { ...result, failures: result.failures.map(moved) } : result));
}

function hasSameCause(call: RaceFailure, request: RaceFailure): boolean {
  const [inner, outer] = [call.conflicts?.staleRead, request.conflicts?.staleRead];
  if (!inner || !outer || call.rule !== request.rule || call.severity !== request.severity) return false;
  // If only the requests both pass a check that should reject one, that check is outside the function and needs its own fix.
  if (request.conflicts?.bothSucceed && !call.conflicts?.bothSucceed) return false;
  const isSameRead = inner.isArgument ? inner.label === outer.label : isSamePlace(inner.place, outer.place);
  return isSameRead && isSamePlace(call.write ?? call.place, request.write ?? request.place);
}
