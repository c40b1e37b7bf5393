import { clockReads } from '../../analysis/values/known-functions';
import { offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { timeDifferencePatterns } from './analysis/clocks';
import { clockAdviceFor, localChecksIn, recordingLocations } from './analysis/local-checks';
import { recordedTimeKey } from './analysis/time-checks';
import { monotonicSuggestions, whyNotMonotonic } from './edits/monotonic';

export default {
  id: 'clock-wall-elapsed-state',
  summary: 'A process or struct stores a wall-clock reading and measures elapsed time from it.',
  category: 'time',
  severity: 'info',
  hasSuggestions: true,
  reportsAtOrigin: true,
  whyNoEdit: 'The edit must find and rewrite every place that records or reads this time, and here it cannot.',
  triggers: { calls: clockReads.wall, pattern: timeDifferencePatterns },

  *check(file, { project }) {
    for (const check of localChecksIn(file, project)) {
      const { expr, trace, isLiveness, isEscaping } = check;
      if (!check.isDifference || trace.shifts.size > 0) continue;
      yield {
        range: expr.range,
        message: isLiveness
          ? `Liveness measured with the wall clock: a clock step (such as from NTP) fires the timeout early or late. ${clockAdviceFor(check)}`
          : `Elapsed time measured with the wall clock: a clock step makes it negative or far too long. ${clockAdviceFor(check)}`,
        ...(isLiveness && { severity: 'warning' }),
        ...(check.mayBeDate && { strict: true }),
        about: recordedTimeKey(file, check),
        related: recordingLocations(check),
        ...offering(() => (isEscaping ? (whyNotMonotonic(file, check, project) ?? []) : monotonicSuggestions(file, check, project))),
      };
    }
  },
} satisfies Rule;
