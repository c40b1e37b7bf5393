import { definitionOf, dependenciesInFileOf } from '../../analysis/values/data-flow';
import { clockReads } from '../../analysis/values/known-functions';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { type Expr, keywordValue } from '../../elixir/ir';
import { modulesWithEffect } from '../../libraries/functions';
import type { Finding, Rule } from '../../lint/rule';
import { isMonotonic, readingOf } from './analysis/clocks';
import { dateSuggestions, toSystemTime } from './edits/reading';

const dateFromNumberFunctions = modulesWithEffect('shifts time').flatMap((of) => [
  `${of}.from_unix`,
  `${of}.from_unix!`,
  `${of}.from_gregorian_seconds`,
]);

export default {
  id: 'clock-monotonic-as-timestamp',
  summary: 'Monotonic time is used as a date.',
  category: 'time',
  severity: 'error',
  hasSuggestions: true,
  fixable: 'unsafe',
  whyNoEdit: 'The unit of this reading is not known here, so it cannot be converted to system time.',
  triggers: { calls: clockReads.monotonic },

  *check(file) {
    for (const call of callsTo(file, [':telemetry.execute'])) {
      const measurements = call.args[1] && definitionOf(file, call.args[1]);
      const time = measurements && keywordValue(measurements, 'system_time');
      if (time && isRawMonotonicTime(file, time)) yield monotonicAsDateFinding(file, time, 'Monotonic time passed as `system_time`');
    }
    for (const call of callsTo(file, dateFromNumberFunctions)) {
      const first = call.args[0];
      if (first && isRawMonotonicTime(file, first)) yield monotonicAsDateFinding(file, first, 'Monotonic time converted to a date');
    }
  },
} satisfies Rule;

const isRawMonotonicTime = (file: FileFacts, e: Expr): boolean =>
  !dependenciesInFileOf(file, e).some((part) => part.kind === 'call' && part.name === 'time_offset') && isMonotonic(file, e);

function monotonicAsDateFinding(file: FileFacts, e: Expr, what: string): Finding {
  const reading = readingOf(file, e);
  const message = `${what}: it is usually a large negative number, so the date is wrong. Use \`System.system_time\`.`;
  if (!reading) return { range: e.range, message };
  if (e === reading) return { range: e.range, message, fix: { title: 'Use the system time', edits: [toSystemTime(file, reading)] } };
  return {
    range: e.range,
    message,
    related: [{ message: 'The monotonic clock is read here.', range: reading.range }],
    suggestions: () => dateSuggestions(file, e, reading),
  };
}
