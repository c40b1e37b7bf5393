import { bindingOf, usesOf } from '../../analysis/values/bindings';
import { definitionOf, ingredientsOf } from '../../analysis/values/data-flow';
import { clockReads } from '../../analysis/values/known-functions';
import { allOrigins, originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts, textOf } from '../../elixir/facts';
import { type Call, type Expr, keywordValue } from '../../elixir/ir';
import { modulesThat } from '../../libraries/functions';
import { replace } from '../../lint/fix';
import type { Finding, Rule, Suggestion } from '../../lint/rule';
import { readingOf } from './analysis/clocks';
import { parenthesised } from './edits/monotonic-fix';
import { toSystemTime } from './edits/reading';

const fromUnix = modulesThat('shifts time').flatMap((of) => [`${of}.from_unix`, `${of}.from_unix!`, `${of}.from_gregorian_seconds`]);

export default {
  id: 'clock-monotonic-as-timestamp',
  summary: 'Monotonic time is used as a date.',
  category: 'time',
  severity: 'error',
  hasSuggestions: true,
  fixable: 'unsafe',
  rationale: `
    Monotonic time counts from an arbitrary origin that differs between nodes and changes when the VM restarts. It is usually a large negative number.
    As a date it falls in another century, and dashboards and exporters that read \`system_time\` from an event show nothing or wrong values.

    Reported where it is converted to a date, or passed as the \`system_time\` of a telemetry event. Passing it as \`monotonic_time\` or \`duration\` is
    what telemetry expects. A field that is merely named \`created_at\` is not reported.

    Where the reading is also used to measure a duration, the suggestion converts it by adding \`System.time_offset/1\`.`,
  references: ['https://hexdocs.pm/elixir/System.html#monotonic_time/0', 'https://hexdocs.pm/telemetry/telemetry.html#span/3'],
  examples: [
    {
      title: 'Monotonic time as the `system_time` of a telemetry event',
      bad: `
        :telemetry.execute([:app, :start], %{system_time: System.monotonic_time()}, meta)
        #                                                 ^^^^^^^^^^^^^^^^^^^^^^^`,
      good: `
        :telemetry.execute([:app, :start], %{system_time: System.system_time()}, meta)`,
    },
    {
      title: 'Converted to a date',
      bad: `
        def stamp do
          now = System.monotonic_time(:second)
          DateTime.from_unix!(now)
          #                   ^^^
        end`,
      suggested: [
        `
        def stamp do
          now = System.system_time(:second)
          DateTime.from_unix!(now)
        end`,
      ],
    },
    {
      title: 'A start time that is named like a date',
      good: `
        def open(socket), do: %{socket: socket, created_at: System.monotonic_time(:millisecond)}`,
    },
    { title: 'Passed as `monotonic_time`', good: `:telemetry.execute([:app, :stop], %{monotonic_time: System.monotonic_time()}, %{})` },
    { title: 'A duration', good: `:telemetry.execute([:app, :stop], %{duration: System.monotonic_time() - start}, %{})` },
    {
      title: 'The start of a measurement',
      bad: `
        def span(fun) do
          start = System.monotonic_time()
          :telemetry.execute([:app, :start], %{system_time: start}, %{})
          #                                                 ^^^^^
          {fun.(), System.monotonic_time() - start}
        end`,
      suggested: [
        `
        def span(fun) do
          start = System.monotonic_time()
          :telemetry.execute([:app, :start], %{system_time: start + System.time_offset()}, %{})
          {fun.(), System.monotonic_time() - start}
        end`,
      ],
    },
  ],
  triggers: { calls: clockReads.monotonic },

  *check(file) {
    for (const call of callsTo(file, [':telemetry.execute'])) {
      const measurements = call.args[1] && definitionOf(file, call.args[1]);
      const time = measurements && keywordValue(measurements, 'system_time');
      if (time && isMonotonic(file, time)) yield finding(file, time, 'Monotonic time passed as `system_time`');
    }
    for (const call of callsTo(file, fromUnix)) {
      const first = call.args[0];
      if (first && isMonotonic(file, first)) yield finding(file, first, 'Monotonic time converted to a date');
    }
  },
} satisfies Rule;

function isMonotonic(file: FileFacts, e: Expr): boolean {
  if (ingredientsOf(file, e).some((part) => part.kind === 'call' && part.name === 'time_offset')) return false;
  return allOrigins(originsOf(file, e), (o) => o.kind === 'clock' && o.clock === 'monotonic');
}

function finding(file: FileFacts, e: Expr, what: string): Finding {
  const reading = readingOf(file, e);
  const message = `${what}: it is usually a large negative number, so the date is wrong. Use \`System.system_time\`.`;
  if (!reading) return { range: e.range, message };
  if (e === reading) return { range: e.range, message, fix: { title: 'Use the system time', edits: [toSystemTime(file, reading)] } };
  return {
    range: e.range,
    message,
    related: [{ message: 'The monotonic clock is read here.', range: reading.range }],
    suggestions: () => [convert(file, e, reading)],
  };
}

/** A reading that is also used for measuring stays monotonic, and is converted where the date is needed. */
function convert(file: FileFacts, e: Expr, reading: Call): Suggestion {
  const binding = e.kind === 'variable' ? bindingOf(file, e) : undefined;
  if (binding && usesOf(file, binding).length === 1 && definitionOf(file, e, 1) === reading) {
    return { title: 'Use the system time', edits: [toSystemTime(file, reading)] };
  }
  const conversion = ingredientsOf(file, e).find((part) => part.kind === 'call' && part.name === 'convert_time_unit');
  const unit = conversion?.kind === 'call' ? conversion.args[2] : reading.args[0];
  const sum = `${textOf(file, e.range)} + System.time_offset(${unit ? textOf(file, unit.range) : ''})`;
  const isPiped = e.kind === 'call' && e.piped;
  const code = isPiped
    ? `${textOf(file, e.range)} |> Kernel.+(${sum.slice(sum.lastIndexOf('System.time_offset'))})`
    : parenthesised(file, e, sum);
  return { title: 'Convert it to system time with `System.time_offset`', edits: [replace(e.range, code)] };
}
