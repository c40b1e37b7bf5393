import { mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import { described, perModule } from '../../analysis/summaries/descriptions';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { definitionOf, resultsOf } from '../../analysis/values/data-flow';
import { clauseMatching } from '../../analysis/values/pattern-matching';
import { callsTo, type FileFacts, findFunction, type ModuleDef } from '../../elixir/facts';
import { type Call, type Expr, tagOf, tupleItems } from '../../elixir/ir';
import { elixir, placedIn, suggest } from '../../lint/edits/code';
import { addCallbackClause } from '../../lint/edits/definitions';
import type { Rule } from '../../lint/rule';
import { tabStop } from '../../lint/suggestion';
import { startedOnDemand } from '../../project/on-demand';
import type { TextEdit } from '../../text/positions';

const starting = ['Swarm.register_name', 'Swarm.whereis_or_register_name', ':swarm.register_name'];

export default {
  id: 'swarm-message-unhandled',
  summary: 'A process does not handle the messages that Swarm sends to move or stop it.',
  category: 'partition-tolerance',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { calls: starting },

  *check(file, { project }) {
    for (const call of callsTo(file, starting)) {
      const server = call.args.length >= 4 ? startedBy(file, call, codeAround(file, project)) : undefined;
      if (!server?.message) continue;
      const edits = server.edits.map((edit) => placedIn(file, server.place.path, edit));
      yield {
        range: call.callee,
        message: server.message,
        related: [{ message: 'Swarm starts the process with this function.', ...server.place }],
        suggestions: () => suggest('Add the missing clauses for Swarm (choose what happens to the state)', ...edits),
      };
    }
  },
} satisfies Rule;

/** The `GenServer` that `module.function(…)` starts, itself or as the child of a supervisor. */
function startedBy(file: FileFacts, { args: [, given, name] }: Call, code: Code) {
  const module = given && definitionOf(file, given);
  if (module?.kind !== 'alias') return undefined;
  const server = described(file, code, module.name, serversIn);
  if (server || name?.kind !== 'atom') return server;
  // A function of a supervisor, which starts the child.
  const [child, other] = new Set(startedOnDemand(code).flatMap((each) => (each.by === `${module.name}.${name.value}` ? each.module : [])));
  return other ? undefined : described(file, code, child, serversIn);
}

const serversIn = (file: FileFacts) =>
  perModule(file, (module) => {
    if (!module.behaviours.includes('GenServer')) return undefined;
    const message = mayHaveHiddenClauses(module) ? undefined : missing(module);
    return { message, edits: message ? missingClauses(file, module) : [], place: { path: file.path, range: module.nameRange } };
  });

/** What the first message does that the process does not take. */
function missing(module: ModuleDef): string | undefined {
  const handoff = takerOf(module, 'handle_call', 3, ['swarm', 'begin_handoff']);
  if (!handoff) {
    return 'Unhandled Swarm handoff: when a node joins, `{:swarm, :begin_handoff}` crashes this process. Reply `:restart` or `{:resume, state}` in `handle_call`.';
  }
  const die = takerOf(module, 'handle_info', 2, ['swarm', 'die']);
  if (die ? goesOn(die.body) : !findFunction(module, 'handle_info', 2)) {
    return 'Unhandled `{:swarm, :die}`: Swarm sends it to stop a duplicate process, so both copies keep running. Add a `handle_info` clause that stops.';
  }
  const isResumed = resultsOf(handoff.body).some((result) => answersWith(result, 'resume'));
  if (isResumed && !takerOf(module, 'handle_cast', 2, ['swarm', 'resolve_conflict', undefined])) {
    return 'Unhandled Swarm conflict: after a netsplit, the cast `{:swarm, :resolve_conflict, state}` crashes the surviving process. Add a `handle_cast` clause.';
  }
  return undefined;
}

function missingClauses(file: FileFacts, module: ModuleDef): readonly TextEdit[] {
  const handoff = takerOf(module, 'handle_call', 3, ['swarm', 'begin_handoff']);
  const die = takerOf(module, 'handle_info', 2, ['swarm', 'die']);
  const conflict = ['swarm', 'resolve_conflict', undefined];
  const isResumed = handoff !== undefined && resultsOf(handoff.body).some((result) => answersWith(result, 'resume'));
  const restart = elixir`
    def handle_call({:swarm, :begin_handoff}, _from, state) do
      # :restart starts afresh on the other node, {:resume, state} hands the state over.
      {:reply, ${tabStop(':restart')}, state}
    end`;
  const merge = elixir`
    def handle_cast({:swarm, :resolve_conflict, _other_state}, state) do
      # Merge the state of the copy that ran on the other side of the partition.
      {:noreply, ${tabStop('state')}}
    end`;
  const stop = 'def handle_info({:swarm, :die}, state), do: {:stop, :shutdown, state}';
  return [
    ...(handoff ? [] : addCallbackClause(file, module, 'handle_call', ['swarm', 'begin_handoff'], restart)),
    ...(isResumed && !takerOf(module, 'handle_cast', 2, conflict) ? addCallbackClause(file, module, 'handle_cast', conflict, merge) : []),
    ...(die && !goesOn(die.body) ? [] : addCallbackClause(file, module, 'handle_info', ['swarm', 'die'], stop)),
  ];
}

/** The first clause of the callback that takes a tuple of these atoms. */
function takerOf(module: ModuleDef, name: string, arity: number, message: readonly (string | undefined)[]) {
  return clauseMatching(findFunction(module, name, arity), message)?.clause;
}

const goesOn = (body: Expr): boolean => resultsOf(body).every((result) => tagOf(result) === 'noreply');

/** `{:reply, {tag, …}, state}`. */
function answersWith(result: Expr, tag: string): boolean {
  return tagOf(tupleItems(result)[1]) === tag;
}
