/** Checks of a wall-clock time that the module itself recorded and that stays on its node. */

import type { FileFacts } from '../../../elixir/facts';
import type { Related } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { differencesIn, isWallElapsed } from './clocks';
import { decidesLease } from './lease-words';
import { livesInThisRun } from './persisted-fields';
import { isShared, type TimeCheck, timeChecksIn } from './time-checks';
import { isRecorded } from './time-flow';

/** Without leases and differences of two readings in one call, which have rules of their own. */
export function localChecksIn(file: FileFacts, project: ProjectFacts | undefined): readonly TimeCheck[] {
  const elapsed = new Set<unknown>(differencesIn(file).flatMap((difference) => (isWallElapsed(file, difference) ? difference.expr : [])));
  return timeChecksIn(file).filter((check) => {
    const { expr, time, trace } = check;
    if (!isRecorded(trace) || elapsed.has(expr) || decidesLease(file, check) || isShared(file, trace)) return false;
    if (!trace.isStored && trace.shifts.size === 0 && check.isDifference) return false;
    return [...trace.fields.keys()].every((name) => livesInThisRun(file, time, name, project));
  });
}

export const recordedAt = ({ trace }: TimeCheck): readonly Related[] =>
  [...trace.readings]
    .sort((a, b) => a.range.start - b.range.start)
    .slice(0, 3)
    .map(({ range }) => ({ message: 'The time is recorded here.', range }));
