import { clockReads } from '../../analysis/values/known-functions';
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
  whyNoEdit: 'The edit must change every writer and reader of this deadline, and other code may need it as a date.',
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
        suggestions: () => monotonicSuggestions(file, check, project),
      };
    }
  },
} satisfies Rule;
