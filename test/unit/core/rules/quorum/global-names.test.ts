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
});
