/** Adds the clauses for the messages of Swarm. */

import type { FileFacts, ModuleDef } from '../../../elixir/facts';
import { elixir } from '../../../lint/edits/code';
import { addCallbackClause } from '../../../lint/edits/definitions';
import { tabStop } from '../../../lint/suggestion';
import type { TextEdit } from '../../../text/positions';
import { type MissingClauses, swarmMessages } from '../analysis/swarm';

export function swarmClauses(file: FileFacts, module: ModuleDef, { handoff, die, conflict }: MissingClauses): readonly TextEdit[] {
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
    ...(handoff ? addCallbackClause(file, module, 'handle_call', swarmMessages.handoff, restart) : []),
    ...(conflict ? addCallbackClause(file, module, 'handle_cast', swarmMessages.conflict, merge) : []),
    ...(die ? addCallbackClause(file, module, 'handle_info', swarmMessages.die, stop) : []),
  ];
}
