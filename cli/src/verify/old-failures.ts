/** What the race files, drill files and tests showed at the old commit, so that the reader can see whether that is the bug. */
import type { Place } from '../../../lab/history/place';
import type { UnexplainedFailure } from '../../../lab/two-nodes/result';
import type { Failure, VersionResults } from '../../../lab/verify/result';
import { stackLines } from '../drill/from-tests/failure';
import type { PathFormatter } from '../files/shown-paths';

/** Its place refers to the old version's source. */
export interface OldFailure extends Place {
  readonly name: string;
  readonly message: string;
  /** The first lines of its evidence, such as the values of a failed assertion. */
  readonly details: readonly string[];
}

const maxDetails = 6;

export function oldFailuresOf({ checks }: VersionResults, shown: PathFormatter): readonly OldFailure[] {
  return checks
    .filter(({ kind }) => kind !== 'default')
    .flatMap(({ name, failures, unexplained }) =>
      [...failures, ...(unexplained ? [unexplained] : [])].map((failure) => {
        const { message, place } = failure;
        return { name, message, details: detailsOf(failure).slice(0, maxDetails), path: shown(place.path), line: place.line };
      }),
    );
}

/** A script's call that raised has no details, and the message may cut its error short. Its step has more of it. */
function detailsOf(failure: Failure | UnexplainedFailure): readonly string[] {
  if ('stack' in failure) return stackLines(failure.stack);
  if ('test' in failure) return [];
  if (!('scenario' in failure)) return failure.differences;
  return failure.details.length > 0 ? failure.details : failure.steps.slice(-1).map(({ text }) => text);
}
