import { clockReads } from '../../analysis/known-functions';
import { allOrigins, originsOf } from '../../analysis/origins';
import { definitionOf } from '../../analysis/values';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, type Expr, keywordValue } from '../../elixir/ir';
import { modulesThat } from '../../libraries/functions';
import { replace } from '../../lint/fix';
import type { Finding, Rule } from '../../lint/rule';
import { readingOf } from './shared/clocks';

const fromUnix = modulesThat('shifts time').flatMap((of) => [`${of}.from_unix`, `${of}.from_unix!`, `${of}.from_gregorian_seconds`]);

export default {
  id: 'clock-monotonic-as-timestamp',
  summary: 'Monotonic time is used as a date.',
  category: 'time',
  severity: 'error',
  fixable: 'unsafe',
  rationale: `
    Monotonic time counts from an arbitrary point, differs from node to node and starts anew with the VM; it is usually a large negative
    number. As a date it lies in another century, and dashboards and exporters that read \`system_time\` from an event show nothing or
    nonsense.

    Reported where it is turned into a date, and where it is the \`system_time\` of a telemetry event. A \`monotonic_time\` or \`duration\` beside it
    is what telemetry asks for. A field that is only called \`created_at\` is left alone.`,
  references: ['https://hexdocs.pm/elixir/System.html#monotonic_time/0', 'https://hexdocs.pm/telemetry/telemetry.html#span/3'],
  examples: [
    {
      title: 'A telemetry event that promises the system time',
      bad: `
        :telemetry.execute([:app, :start], %{system_time: System.monotonic_time()}, meta)
        #                                                 ^^^^^^^^^^^^^^^^^^^^^^^`,
      good: `
        :telemetry.execute([:app, :start], %{system_time: System.system_time()}, meta)`,
    },
    {
      title: 'Turned into a date',
      bad: `
        def stamp do
          now = System.monotonic_time(:second)
          DateTime.from_unix!(now)
          #                   ^^^
        end`,
    },
    {
      title: 'A start that is called a date',
      good: `
        def open(socket), do: %{socket: socket, created_at: System.monotonic_time(:millisecond)}`,
    },
    { title: 'Under its own name', good: `:telemetry.execute([:app, :stop], %{monotonic_time: System.monotonic_time()}, %{})` },
    { title: 'A duration', good: `:telemetry.execute([:app, :stop], %{duration: System.monotonic_time() - start}, %{})` },
  ],
  triggers: { calls: clockReads.monotonic },

  *check(file) {
    for (const call of callsTo(file, [':telemetry.execute'])) {
      const measurements = call.args[1] && definitionOf(file, call.args[1]);
      const time = measurements && keywordValue(measurements, 'system_time');
      if (time && isMonotonic(file, time)) yield finding(file, time, '`system_time` is given monotonic time, which is not a date');
    }
    for (const call of callsTo(file, fromUnix)) {
      const first = call.args[0];
      if (first && isMonotonic(file, first)) yield finding(file, first, 'Monotonic time is turned into a date, which it is not');
    }
  },
} satisfies Rule;

function isMonotonic(file: FileFacts, e: Expr): boolean {
  return allOrigins(originsOf(file, e), (o) => o.kind === 'clock' && o.clock === 'monotonic');
}

function finding(file: FileFacts, e: Expr, what: string): Finding {
  const reading = readingOf(file, e);
  const message = `${what}: it is usually a large negative number. Use \`System.system_time\`.`;
  if (e !== reading) return { range: e.range, message, ...(reading && { related: [{ message: 'Read here.', range: reading.range }] }) };
  const fix = { title: 'Use the system time', edits: [replace(reading.callee, calleeText(file, reading))] };
  return { range: e.range, message, fix };
}

function calleeText(file: FileFacts, reading: Call): string {
  return file.text.slice(reading.callee.start, reading.callee.end).replace('monotonic_time', 'system_time');
}
