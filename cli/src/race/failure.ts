/** One failure of `netsplit race`, for the view and for JSON. */
import type { FailureView } from '../../../core/picture/view';
import type { RaceFailure } from '../../../lab/race/result';
import type { PathFormatter } from '../files/shown-paths';
import { jsonPlace, shownPlace } from '../lab/findings';
import { adviceForFailure } from './failure-advice';

export function failureView(failure: RaceFailure, shown: PathFormatter): FailureView {
  const { rule, severity, message, place, steps, differences, calls, nodes, isRetry, write, raceFile, whyNoRaceFile } = failure;
  return {
    ...{ rule, severity, message, differences, calls, nodes, ...shownPlace(place, shown) },
    steps: steps.map(({ place: at, ...step }) => ({ ...step, ...jsonPlace(at, shown) })),
    remedy: adviceForFailure(failure),
    ...(isRetry && { isRetry }),
    ...(write && { write: shownPlace(write, shown) }),
    ...(raceFile && !failure.raceFileWithheld && { raceFile }),
    ...(whyNoRaceFile && { whyNoRaceFile }),
  };
}

export function jsonFailure(failure: RaceFailure, shown: PathFormatter): object {
  const { kind, isOnlyLog, raceFileWithheld, hasStandIns, formerPlace } = failure;
  return { ...failureView(failure, shown), kind, isOnlyLog, raceFileWithheld, hasStandIns, formerPlace };
}
