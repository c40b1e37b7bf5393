import { definitionOf } from '../../analysis/values/data-flow';
import { evaluate } from '../../analysis/values/evaluation/evaluate';
import type { FileFacts } from '../../elixir/facts';
import type { Binary, Call, Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { contains } from '../../text/positions';
import { unitSuggestions } from './edits/reading';

export default {
  id: 'clock-unit-missing',
  summary: 'A time in nanoseconds is used with a duration in seconds or milliseconds.',
  category: 'time',
  severity: 'error',
  hasSuggestions: true,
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
      const found = addedTo(file, e) ?? comparedWith(file, e);
      if (!found) continue;
      yield {
        range: e.range,
        message: `Missing time unit: \`${found.duration}\` is read in native units (nanoseconds), so this expires at once. Pass the clock call a unit, such as \`:millisecond\`.`,
        ...(!contains(e.range, found.clock.range) && { related: [{ message: 'The time is read here.', range: found.clock.range }] }),
        suggestions: () => unitSuggestions(file, e, found.clock, found.duration),
      };
    }
  },
} satisfies Rule;

interface Mixed {
  readonly clock: Call;
  readonly duration: number;
}

/** `now + 15` */
function addedTo(file: FileFacts, { operator, left, right }: Binary): Mixed | undefined {
  if (operator !== '+') return undefined;
  const clock = nativeClock(file, left) ?? nativeClock(file, right);
  const duration = shortDuration(file, right) ?? shortDuration(file, left);
  return clock && duration !== undefined ? { clock, duration } : undefined;
}

/** `now - started > 5_000` */
function comparedWith(file: FileFacts, { operator, left, right }: Binary): Mixed | undefined {
  if (!/^[<>]=?$/.test(operator)) return undefined;
  const clock = elapsed(file, left) ?? elapsed(file, right);
  const duration = shortDuration(file, right) ?? shortDuration(file, left);
  return clock && duration !== undefined ? { clock, duration } : undefined;
}

function elapsed(file: FileFacts, e: Expr): Call | undefined {
  const difference = definitionOf(file, e);
  return difference.kind === 'binary' && difference.operator === '-' ? nativeClock(file, difference.left) : undefined;
}

function nativeClock(file: FileFacts, e: Expr): Call | undefined {
  const value = definitionOf(file, e);
  if (value.kind === 'binary' && value.operator === '||') return nativeClock(file, value.right);
  const isClock = value.kind === 'call' && value.args.length === 0 && /^(?:System|:os|:erlang)$/.test(value.module ?? '');
  return isClock && /^(?:system|os|monotonic)_time$/.test(value.name) ? value : undefined;
}

const tenMilliseconds = 10_000_000;

/** A number that cannot be meant in nanoseconds. */
function shortDuration(file: FileFacts, e: Expr): number | undefined {
  const value = evaluate(file, e);
  return value.kind === 'number' && value.value > 1 && value.value < tenMilliseconds ? value.value : undefined;
}
