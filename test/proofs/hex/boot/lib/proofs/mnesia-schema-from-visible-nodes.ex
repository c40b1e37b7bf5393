# Fails with: "mnesia-schema-from-visible-nodes" does not become true
defmodule Proofs.Store do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil)
  def nodes, do: Enum.sort(:mnesia.system_info(:running_db_nodes))

  @impl true
  def init(state) do
    {:ok, _nodes} = :mnesia.change_config(:extra_db_nodes, Node.list())
    {:ok, state}
  end
end
