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
  rationale: `
    Without a unit, \`System.system_time()\` and related functions return the native unit, which is nanoseconds on nearly every platform. A duration of
    \`5\` has then passed before the next line runs: a lock expires immediately, a timeout always fires, and a retry does not wait.

    Pass the unit, the same one on both sides: \`System.monotonic_time(:millisecond)\`. The suggestions add it to every reading of the module that
    is compared with this one.

    Reported where such a time is added to a duration of less than ten milliseconds in nanoseconds, or a difference of such times is compared with
    one.

    Seen in SimplePool: a worker's lock expired after 5 to 20 ns, so two nodes could start the same worker.`,
  references: ['https://hexdocs.pm/elixir/System.html#module-time', 'https://www.erlang.org/doc/apps/erts/time_correction.html'],
  examples: [
    {
      title: 'A lock that expires immediately',
      bad: `
        def lock(owner, options) do
          now = options[:time] || :os.system_time()
          %{owner: owner, until: now + 15}
          #                      ^^^^^^^^
        end`,
      suggested: [
        `
        def lock(owner, options) do
          now = options[:time] || :os.system_time(:second)
          %{owner: owner, until: now + 15}
        end`,
        `
        def lock(owner, options) do
          now = options[:time] || :os.system_time(:millisecond)
          %{owner: owner, until: now + 15}
        end`,
      ],
      good: `
        def lock(owner, options) do
          now = options[:time] || :os.system_time(:second)
          %{owner: owner, until: now + 15}
        end`,
    },
    {
      title: 'A cache that is always stale, in a library',
      bad: `
        defmodule Rates.Cache do
          @ttl :timer.minutes(5)

          def fresh?(read_at), do: System.monotonic_time() - read_at < @ttl
          #                        ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        defmodule Rates.Cache do
          @ttl :timer.minutes(5)

          def fresh?(read_at), do: System.monotonic_time(:millisecond) - read_at < @ttl
        end`,
      ],
      good: `
        defmodule Rates.Cache do
          @ttl :timer.minutes(5)

          def fresh?(read_at), do: System.monotonic_time(:millisecond) - read_at < @ttl
        end`,
    },
    {
      title: 'Converted before it is compared',
      good: `
        def slow?(started) do
          System.convert_time_unit(System.monotonic_time() - started, :native, :millisecond) > 500
        end`,
    },
    {
      title: 'A difference that is only reported or compared with zero',
      good: `
        def measure(started) do
          duration = System.monotonic_time() - started
          :telemetry.execute([:shop, :request], %{duration: duration}, %{})
          duration > 0
        end`,
    },
    {
      title: 'The same reading is converted from the native unit',
      bad: `
        def timed(fun) do
          started = System.monotonic_time()
          fun.()
          took = System.monotonic_time() - started
          if took > 500, do: report(System.convert_time_unit(took, :native, :millisecond))
          #  ^^^^^^^^^^
        end`,
      suggested: [],
    },
  ],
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
