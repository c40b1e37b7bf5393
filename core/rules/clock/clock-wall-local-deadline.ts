import { clockReads } from '../../analysis/values/known-functions';
import { offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { hasExternalExpiryName } from './analysis/lease-words';
import { clockAdviceFor, localChecksIn, recordingLocations } from './analysis/local-checks';
import { purposeOf } from './analysis/purposes';
import { recordedTimeKey } from './analysis/time-checks';
import { monotonicSuggestions } from './edits/monotonic';

export default {
  id: 'clock-wall-local-deadline',
  summary: 'A deadline that only this VM uses is kept in wall-clock time.',
  category: 'time',
  severity: 'info',
  hasSuggestions: true,
  reportsAtOrigin: true,
  whyNoEdit: 'The edit must find and rewrite every place that sets or checks this deadline, and here it cannot.',
  triggers: {
    calls: clockReads.wall,
    pattern:
      /\.(?:diff|compare|after\?|before\?)|(?:system|os)_time|to_unix|:(?:os|erlang|calendar)\.|now(?:\(\))? *[<>]|[<>]=? *(?:\w+\.)?\w*now/,
  },

  *check(file, { project }) {
    for (const check of localChecksIn(file, project)) {
      if (check.isEscaping || (check.isDifference && check.trace.shifts.size === 0)) continue;
      const { isLiveness } = check;
      yield {
        range: check.expr.range,
        message: isLiveness
          ? `Liveness checked against the wall clock: a clock step (such as from NTP) fires the timeout early or late. ${clockAdviceFor(check)}`
          : `Local deadline in wall-clock time: a clock step makes it expire early or late. ${clockAdviceFor(check)}`,
        ...(isLiveness && { severity: 'warning' }),
        ...((check.mayBeDate || hasExternalExpiryName(file, check.time) || purposeOf(file, check.expr) === 'shown') && { strict: true }),
        about: recordedTimeKey(file, check),
        related: recordingLocations(check),
        ...offering(() => monotonicSuggestions(file, check, project)),
      };
    }
  },
} satisfies Rule;
