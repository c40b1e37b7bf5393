import { boundTo } from '../../analysis/values/bindings';
import { definitionOf } from '../../analysis/values/data-flow';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, type Expr, isAtom } from '../../elixir/ir';
import { leavesUnusedVariable } from '../../lint/edits/leftovers';
import { insertAt, replace } from '../../lint/fix';
import type { Rule, Suggestion } from '../../lint/rule';
import { isBefore } from '../../project/project';

export default {
  id: 'ra-pipeline-correlation-atom',
  summary: 'The correlation id of a pipelined `:ra` command is neither an integer nor a reference, so the command is dropped.',
  category: 'correctness',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    \`:ra.pipeline_command/3\` returns \`:ok\` immediately, and the result arrives later as
    \`{:ra_event, from, {:applied, [{correlation, reply}]}}\`. Since 2.4.0, the server accepts only an integer or a reference as the
    correlation id. With an atom, a string or a tuple it drops the command: the call still returns \`:ok\`, but the command is never applied
    and no event is sent.

    Use \`make_ref()\` or a counter, and keep the related data in a map. Not reported for \`:no_correlation\`, which requests no event, or
    if the project locks a \`:ra\` older than 2.4.`,
  references: ['https://hexdocs.pm/ra/ra.html#pipeline_command-3'],
  examples: [
    {
      title: 'An atom',
      bad: `
        def enqueue(server, item) do
          :ra.pipeline_command(server, {:enqueue, item}, :enqueue)
          #                                              ^^^^^^^^
        end`,
    },
    {
      title: 'A tuple',
      bad: `
        def enqueue(server, item) do
          correlation = {:enqueue, item.id}
          :ra.pipeline_command(server, {:enqueue, item}, correlation, :normal)
          #                                              ^^^^^^^^^^^
        end`,
      suggested: [
        `
        def enqueue(server, item) do
          correlation = make_ref()
          :ra.pipeline_command(server, {:enqueue, item}, correlation, :normal)
        end`,
      ],
    },
    {
      title: 'A priority passed as the correlation id',
      bad: `
        def enqueue(server, item) do
          :ra.pipeline_command(server, {:enqueue, item}, :low)
          #                                              ^^^^
        end`,
      suggested: [
        `
        def enqueue(server, item) do
          :ra.pipeline_command(server, {:enqueue, item}, :no_correlation, :low)
        end`,
        `
        def enqueue(server, item) do
          :ra.pipeline_command(server, {:enqueue, item}, make_ref())
        end`,
      ],
    },
    {
      title: 'A reference, and a map of pending commands',
      good: `
        def enqueue(state, item) do
          ref = make_ref()
          :ok = :ra.pipeline_command(state.server, {:enqueue, item}, ref)
          %{state | pending: Map.put(state.pending, ref, item)}
        end`,
    },
    {
      title: 'A counter, and `:no_correlation`',
      good: `
        def enqueue(state, item) do
          :ra.pipeline_command(state.server, {:enqueue, item}, state.next)
          :ra.pipeline_command(state.server, :tick, :no_correlation, :low)
        end`,
    },
    {
      title: 'The first version that drops the command',
      bad: `
        def enqueue(server, item) do
          :ra.pipeline_command(server, {:enqueue, item}, {:id, 1})
          #                                              ^^^^^^^^
        end`,
      project: { 'mix.lock': '%{"ra": {:hex, :ra, "2.4.0", "", [:rebar3], [], "hexpm", ""}}' },
    },
    {
      title: 'Before 2.4',
      good: ':ra.pipeline_command(server, {:enqueue, item}, :enqueue)',
      path: 'lib/example.ex',
      project: { 'mix.lock': '%{"ra": {:hex, :ra, "2.3.0", "", [:rebar3], [], "hexpm", ""}}' },
    },
  ],
  triggers: { calls: [':ra.pipeline_command/3', ':ra.pipeline_command/4'] },

  *check(file, context) {
    if (isBefore(context.project, 'ra', '2.4')) return;
    for (const call of callsTo(file, [':ra.pipeline_command/3', ':ra.pipeline_command/4'])) {
      const [, , correlation] = call.args;
      if (!correlation || !neverAnswered(definitionOf(file, correlation))) continue;
      yield {
        range: correlation.range,
        message:
          'Invalid correlation id: `:ra` drops the command and sends no `:ra_event`, although the call returns `:ok`. Pass `make_ref()` or an integer.',
        suggestions: () => [...suggestionsFor(file, call, correlation)],
      };
    }
  },
} satisfies Rule;

function neverAnswered(value: Expr): boolean {
  if (value.kind === 'atom') return value.value !== 'no_correlation';
  return /^(?:alias|string|charlist|tuple|list|map|float)$/.test(value.kind);
}

function* suggestionsFor(file: FileFacts, call: Call, correlation: Expr): Iterable<Suggestion> {
  if (call.args.length === 3 && (isAtom(correlation, 'low') || isAtom(correlation, 'normal')))
    yield { title: 'Pass it as the priority, without a correlation', edits: [insertAt(correlation.range.start, ':no_correlation, ')] };
  // Behind a variable, whatever stores the correlation gets the reference too.
  const value = (correlation.kind === 'variable' && boundTo(file, correlation)) || correlation;
  if (!leavesUnusedVariable(file, value))
    yield { title: 'Pass a reference (keep it to match the `:ra_event`)', edits: [replace(value.range, 'make_ref()')] };
}
