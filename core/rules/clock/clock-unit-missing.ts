import { definitionOf } from '../../analysis/values/data-flow';
import { numberOf } from '../../analysis/values/evaluation/evaluate';
import type { FileFacts } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { contains } from '../../text/positions';
import { unitSuggestions } from './edits/reading';

export default {
  id: 'clock-unit-missing',
  summary: 'A time in nanoseconds is used with a duration in seconds or milliseconds.',
  category: 'time',
  severity: 'error',
  hasSuggestions: true,
  whyNoEdit: 'This reading is also used in native units, or is compared with a time that is recorded elsewhere.',
  triggers: {
    calls: [
      'System.system_time/0',
      'System.os_time/0',
      'System.monotonic_time/0',
      ':os.system_time/0',
      ':erlang.system_time/0',
      ':erlang.monotonic_time/0',
    ],
    pattern: /(?:system|os|monotonic)_time\b(?!\(:)/,
  },

  *check(file) {
    for (const e of file.exprs) {
      if (e.kind !== 'binary') continue;
      // Match both `now + 15` and `now - started > 5_000`.
      const clockIn = e.operator === '+' ? unitlessClockCallOf : /^[<>]=?$/.test(e.operator) ? unitlessClockCallInDifference : undefined;
      const clock = clockIn?.(file, e.left) ?? clockIn?.(file, e.right);
      const duration = clock && (shortDuration(file, e.right) ?? shortDuration(file, e.left));
      if (!clock || duration === undefined) continue;
      yield {
        range: e.range,
        message: `Missing time unit: \`${duration}\` is read in native units (nanoseconds), so this expires at once. Pass the clock call a unit, such as \`:millisecond\`.`,
        ...(!contains(e.range, clock.range) && { related: [{ message: 'The time is read here.', range: clock.range }] }),
        suggestions: () => unitSuggestions(file, e, clock, duration),
      };
    }
  },
} satisfies Rule;

function unitlessClockCallInDifference(file: FileFacts, e: Expr): Call | undefined {
  const difference = definitionOf(file, e);
  return difference.kind === 'binary' && difference.operator === '-' ? unitlessClockCallOf(file, difference.left) : undefined;
}

function unitlessClockCallOf(file: FileFacts, e: Expr): Call | undefined {
  const value = definitionOf(file, e);
  if (value.kind === 'binary' && value.operator === '||') return unitlessClockCallOf(file, value.right);
  const isClock = value.kind === 'call' && value.args.length === 0 && /^(?:System|:os|:erlang)$/.test(value.module ?? '');
  return isClock && /^(?:system|os|monotonic)_time$/.test(value.name) ? value : undefined;
}

const tenMilliseconds = 10_000_000;

/** Returns the numeric value of `e` if it is too small to be meant as nanoseconds. */
function shortDuration(file: FileFacts, e: Expr): number | undefined {
  const value = numberOf(file, e) ?? 0;
  return value > 1 && value < tenMilliseconds ? value : undefined;
}
