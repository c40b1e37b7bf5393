import { containedIn } from '../../analysis/values/contained-values';
import { definitionOf } from '../../analysis/values/data-flow';
import { clockReads } from '../../analysis/values/known-functions';
import { allOrigins, originsOf } from '../../analysis/values/origins';
import type { FileFacts } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { sinksIn } from '../../project/usage/sinks';
import { readingOf } from './analysis/clocks';
import { systemTimeSuggestions } from './edits/reading';

export default {
  id: 'clock-monotonic-shared',
  summary: 'Monotonic time is sent to another node or persisted.',
  category: 'time',
  severity: 'error',
  hasSuggestions: true,
  rationale: `
    Monotonic time counts from an origin that each VM picks at startup. It cannot be compared with the monotonic time of another node, or of the same
    node after a restart. A lease granted by one node is already expired on another, or never expires. A job queue persisted with monotonic sort keys
    serves old jobs last after a restart.

    Reported where such a value, also inside a tuple, map or struct, is sent to another node, replicated, or written to storage that outlives the VM.
    ETS, \`:persistent_term\` and process state do not outlive the VM and are not reported, nor is the difference of two readings. A broadcast reading
    is reported only in the strict profile, because few subscribers compare it. A broadcast deadline is reported in the default profile too.

    The suggestion switches the value, and the module's comparisons with it, to system time. Alternatively, send the *remaining duration* and let the
    receiver add it to its own clock. For leases, add a fencing token that increases with every grant.`,
  references: ['https://www.erlang.org/doc/apps/erts/erlang.html#monotonic_time/0', 'https://github.com/tanguilp/wax/pull/39'],
  examples: [
    {
      title: 'A lease that other nodes read',
      bad: `
        def grant(name, ttl) do
          expires = System.monotonic_time(:millisecond) + ttl
          :mnesia.dirty_write({:lease, name, node(), expires})
          #                                          ^^^^^^^
        end`,
      suggested: [
        `
        def grant(name, ttl) do
          expires = System.system_time(:millisecond) + ttl
          :mnesia.dirty_write({:lease, name, node(), expires})
        end`,
      ],
    },
    {
      title: 'Broadcast inside a map',
      severity: 'info',
      strict: true,
      bad: `
        def beat do
          beat = %{node: node(), at: System.monotonic_time()}
          #                          ^^^^^^^^^^^^^^^^^^^^^^^
          Phoenix.PubSub.broadcast(App.PubSub, "beats", {:beat, beat})
        end`,
    },
    {
      title: 'A deadline for all subscribers',
      bad: `
        def hold(sku) do
          deadline = System.monotonic_time(:millisecond) + 120_000
          Phoenix.PubSub.broadcast(App.PubSub, "holds", {:hold, sku, deadline})
          #                                                          ^^^^^^^^
        end`,
    },
    {
      title: 'Sent to a server on another node',
      bad: `
        def report(node) do
          GenServer.cast({Collector, node}, {:seen, System.monotonic_time(:second)})
          #                                         ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'A local table does not outlive the VM',
      good: `:ets.insert(:cache, {key, value, System.monotonic_time(:millisecond) + ttl})`,
    },
    {
      title: 'A duration can be sent',
      good: `
        def done(started) do
          Phoenix.PubSub.broadcast(App.PubSub, "jobs", {:took, System.monotonic_time() - started})
        end`,
    },
    { title: 'A local process', good: `GenServer.cast(Collector, {:seen, System.monotonic_time()})` },
    {
      title: 'The reading also measures a local duration',
      bad: `
        def run(job) do
          started = System.monotonic_time()
          :mnesia.dirty_write({:job, job.id, started})
          #                                  ^^^^^^^
          job.run.()
          System.monotonic_time() - started
        end`,
      suggested: [],
    },
  ],
  triggers: { calls: clockReads.monotonic },

  *check(file, { project }) {
    const reported = new Set<number>();
    for (const sink of sinksIn(file, project?.code.versions)) {
      for (const value of sink.data.flatMap((data) => containedIn(file, data))) {
        if (reported.has(value.id) || !allOrigins(originsOf(file, value), (o) => o.kind === 'clock' && o.clock === 'monotonic')) continue;
        reported.add(value.id);
        const reading = readingOf(file, value);
        const deadline = isDeadline(file, value);
        const advice =
          deadline && /(?:broadcast|sent) to (?:an)?other node/.test(sink.what)
            ? 'Send the remaining duration instead.'
            : 'Use `System.system_time/1`.';
        const elsewhere = value.range.start < sink.call.range.start || value.range.end > sink.call.range.end;
        yield {
          range: value.range,
          // Only its name says that such a receiver is a store.
          ...(sink.call.module === undefined && { severity: 'warning' as const }),
          ...(/broadcast/.test(sink.what) && !deadline && { severity: 'info' as const, strict: true }),
          message: `Monotonic time ${sink.what}: it is meaningless on another node or after a restart. ${advice}`,
          suggestions: () => systemTimeSuggestions(file, value),
          related: [
            ...(elsewhere ? [{ message: 'The value leaves the VM here.', range: sink.call.callee }] : []),
            ...(reading && reading !== value ? [{ message: 'The clock is read here.', range: reading.range }] : []),
          ],
        };
      }
    }
  },
} satisfies Rule;

/** `now + ttl`: who gets it compares it with a clock of its own. */
function isDeadline(file: FileFacts, e: Expr): boolean {
  const value = definitionOf(file, e);
  return value.kind === 'binary' && value.operator === '+';
}
