/** Tests that a takeover by a `:global` name is an election, and that the start of a singleton is not. */
import { mixFile, moduleFile, testVariations } from '../../../../support/variations';

testVariations('election-without-quorum', mixFile(), {
  'a node registers itself, or starts the singleton': moduleFile(
    'Depot.Leader',
    `
    def ensure, do: if(leader_gone?(), do: become_leader())
    defp leader_gone?, do: :global.whereis_name(:leader) == :undefined
    defp become_leader, do: «:global.register_name(:leader, self())¦GenServer.start_link(__MODULE__, [], name: {:global, :leader})»`,
  ),
  'a singleton is registered if its name is free': moduleFile(
    'Depot.Sweeper',
    `
    def ensure(pid) do
      case :global.whereis_name(:coordinator) do
        :undefined -> register_coordinator(pid)
        holder -> holder
      end
    end

    defp register_coordinator(pid), do: :global.register_name(:coordinator, pid)`,
  ),
});
