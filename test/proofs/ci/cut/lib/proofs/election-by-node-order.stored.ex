# Fails with: "election-by-node-order.stored" is true on
defmodule Proofs.Sweeper do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def leader?, do: :sys.get_state(__MODULE__).sweeping?

  @impl true
  def init(_) do
    :ok = :net_kernel.monitor_nodes(true)
    {:ok, elect(%{sweeping?: false})}
  end

  @impl true
  def handle_info({:nodeup, _node}, state), do: {:noreply, elect(state)}
  def handle_info({:nodedown, _node}, state), do: {:noreply, elect(state)}

  defp elect(state), do: %{state | sweeping?: node() == Enum.min([node() | Node.list()])}
end
