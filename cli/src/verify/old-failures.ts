/** What the race and drill files showed at the old commit, so that the reader can see whether that is the bug. */
import type { Place } from '../../../lab/history/place';
import type { Failure, VersionResults } from '../../../lab/verify/result';
import type { PathFormatter } from '../files/shown-paths';
import { oneLine } from '../terminal/text';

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
    .flatMap(({ name, failures }) =>
      failures.map((failure) => {
        const { message, place } = failure;
        return { name, message, details: detailsOf(failure).slice(0, maxDetails), path: shown(place.path), line: place.line };
      }),
    );
}

/** A script's call that raised has no details, and the message may cut its error short. Its step has more of it. */
function detailsOf(failure: Failure): readonly string[] {
  if (!('scenario' in failure)) return failure.differences;
  return failure.details.length > 0 ? failure.details : failure.steps.slice(-1).map(({ text }) => text);
}

export const describeOldFailure = ({ name, message, details, path, line }: OldFailure, ref: string): string =>
  [`at ${ref}: ${name}: ${message} (${path}:${line})`, ...details].map((text) => oneLine(text)).join('\n  ');
