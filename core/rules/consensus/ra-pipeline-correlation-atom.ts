import { boundTo } from '../../analysis/bindings';
import { definitionOf } from '../../analysis/values';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, type Expr, isAtom } from '../../elixir/ir';
import { leavesUnusedVariable } from '../../lint/edits/leftovers';
import { insertAt, replace } from '../../lint/fix';
import type { Rule, Suggestion } from '../../lint/rule';
import { isBefore } from '../../project/project';

export default {
  id: 'ra-pipeline-correlation-atom',
  summary: 'The correlation of a pipelined `:ra` command is neither an integer nor a reference.',
  category: 'correctness',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    \`:ra.pipeline_command/3\` answers \`:ok\` at once; what became of the command arrives as
    \`{:ra_event, from, {:applied, [{correlation, reply}]}}\`. From 2.14 on no such message is sent for a correlation that is an atom, a string or
    a tuple. The command is applied all the same, so a caller that sends again whatever was not confirmed has it applied twice.

    Use \`make_ref()\` or a counter, and keep what belongs to it in a map. Silent for \`:no_correlation\`, which asks for no answer, and where the
    project locks an older \`:ra\`.`,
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
      title: 'A priority in the place of the correlation',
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
      title: 'A reference, and a map of what is under way',
      good: `
        def enqueue(state, item) do
          ref = make_ref()
          :ok = :ra.pipeline_command(state.server, {:enqueue, item}, ref)
          %{state | pending: Map.put(state.pending, ref, item)}
        end`,
    },
    {
      title: 'A counter, and no answer wanted',
      good: `
        def enqueue(state, item) do
          :ra.pipeline_command(state.server, {:enqueue, item}, state.next)
          :ra.pipeline_command(state.server, :tick, :no_correlation, :low)
        end`,
    },
    {
      title: 'Before 2.14',
      good: ':ra.pipeline_command(server, {:enqueue, item}, :enqueue)',
      path: 'lib/example.ex',
      project: { 'mix.lock': '%{"ra": {:hex, :ra, "2.9.1", "", [:rebar3], [], "hexpm", ""}}' },
    },
  ],
  triggers: { calls: [':ra.pipeline_command/3', ':ra.pipeline_command/4'] },

  *check(file, context) {
    if (isBefore(context.project, 'ra', '2.14')) return;
    for (const call of callsTo(file, [':ra.pipeline_command/3', ':ra.pipeline_command/4'])) {
      const [, , correlation] = call.args;
      if (!correlation || !neverAnswered(definitionOf(file, correlation))) continue;
      yield {
        range: correlation.range,
        message:
          'No `:ra_event` is sent for this correlation, so the caller never learns what became of the command. Pass `make_ref()` or an integer.',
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
