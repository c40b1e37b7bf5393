/** Checks of a wall-clock time that the module itself recorded and that stays on its node. */

import { callsTo, type FileFacts, type ModuleDef, moduleOf, onceFor } from '../../../elixir/facts';
import type { Related } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { differencesIn, isReading, isWallElapsed } from './clocks';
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
    const module = moduleOf(file, expr);
    if (module && isHybridClock(module, file)) return false;
    if (!trace.isStored && trace.shifts.size === 0 && check.isDifference) return false;
    return [...trace.fields.keys()].every((name) => livesInThisRun(file, time, name, project));
  });
}

/** A module that takes the later of the wall clock and another time keeps a hybrid logical clock, which needs wall time and allows for steps. */
const isHybridClock = onceFor((module: ModuleDef, file: FileFacts): boolean =>
  callsTo(file, ['Kernel.max', 'Enum.max'], module).some(({ args }) =>
    args.flatMap((arg) => (arg.kind === 'list' ? arg.items : [arg])).some((e) => isReading(file, e, 'wall')),
  ),
);

export const recordedAt = ({ trace }: TimeCheck): readonly Related[] =>
  [...trace.readings]
    .sort((a, b) => a.range.start - b.range.start)
    .slice(0, 3)
    .map(({ range }) => ({ message: 'The time is recorded here.', range }));
