/** Adds the clauses for the messages of Swarm. */

import { traceForward } from '../../../analysis/values/flow/forward';
import { clauseMatching, type Shape } from '../../../analysis/values/pattern-matching';
import { callsIn, type FileFacts, findFunction, functionClauseOf, type ModuleDef } from '../../../elixir/facts';
import { type Call, calledName, tagOf } from '../../../elixir/ir';
import { elixir } from '../../../lint/edits/code';
import { addCallbackClause } from '../../../lint/edits/definitions';
import { tabStop } from '../../../lint/suggestion';
import type { TextEdit } from '../../../text/positions';
import { type MissingClauses, swarmMessages } from '../analysis/swarm';
import { duplicateStop } from './name-conflict';

/** None where the state cannot move to another node as it is. */
export function swarmClauses(file: FileFacts, module: ModuleDef, { handoff, die, conflict }: MissingClauses): readonly TextEdit[] {
  if (handoff && callsIn(file, module).some((call) => keepsLocalResource(file, call))) return [];
  const onCast = findFunction(module, 'handle_cast', 2);
  const lacks = (message: Shape): boolean =>
    (handoff || conflict) && tagOf(clauseMatching(onCast, message)?.clause.patterns[0]) !== 'swarm';
  const handOver = 'def handle_call({:swarm, :begin_handoff}, _from, state), do: {:reply, {:resume, state}, state}';
  const resume = 'def handle_cast({:swarm, :end_handoff, state}, _initial_state), do: {:noreply, state}';
  const merge = elixir`
    def handle_cast({:swarm, :resolve_conflict, _other_state}, state) do
      # Merge the state of the copy that ran on the other side of the partition.
      {:noreply, ${tabStop('state')}}
    end`;
  const casts = [...(lacks(swarmMessages.resume) ? [resume] : []), ...(lacks(swarmMessages.conflict) ? [merge] : [])];
  const firstCast = lacks(swarmMessages.resume) ? swarmMessages.resume : swarmMessages.conflict;
  const { result, edits: skip } = duplicateStop(file, module);
  const stop = `def handle_info({:swarm, :die}, state), do: ${result}`;
  const edits = [
    ...(handoff ? addCallbackClause(file, module, 'handle_call', swarmMessages.handoff, handOver) : []),
    ...(casts.length > 0 ? addCallbackClause(file, module, 'handle_cast', firstCast, casts.join('\n\n')) : []),
    ...(die ? [...skip, ...addCallbackClause(file, module, 'handle_info', swarmMessages.die, stop)] : []),
  ];
  // At one place, a further clause of the function above must come before a new function.
  const continues = ({ newText }: TextEdit): number =>
    Number(module.functions.some(({ name }) => newText.trimStart().startsWith(`def ${name}(`)));
  return edits.sort((a, b) => continues(b) - continues(a));
}

const localResource =
  /^(?::ets\.new|(?:Port|File|:dets|:gen_udp)\.open\w*!?|(?::gen_tcp|:ssl)\.(?:connect|listen|accept)|Process\.(?:monitor|send_after)|:timer\.send_\w+|.*\.start_link)$/;

/** A table, socket, timer, monitor or linked process ends with the process that made it. */
const keepsLocalResource = (file: FileFacts, call: Call): boolean =>
  localResource.test(calledName(call)) &&
  (call.name !== 'start_link' || functionClauseOf(file, call)?.def.callback !== undefined) &&
  isKept(file, call);

/** The result of a helper such as `schedule_tick()` counts only if a caller uses it. */
const isKept = (file: FileFacts, call: Call): boolean => traceForward(file, { to: () => true }, [[call, []]]).sinks.length > 0;
