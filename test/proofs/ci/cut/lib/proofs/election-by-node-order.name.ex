# Fails with: "election-by-node-order.name" is true on
defmodule Proofs.Chair do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def leader?, do: GenServer.call(__MODULE__, :leader?)

  @impl true
  def init(_) do
    :ok = :net_kernel.monitor_nodes(true)
    {:ok, elect(%{leader: nil})}
  end

  @impl true
  def handle_call(:leader?, _from, state), do: {:reply, state.leader == node(), state}

  @impl true
  def handle_info({:nodeup, _node}, state), do: {:noreply, elect(state)}
  def handle_info({:nodedown, _node}, state), do: {:noreply, elect(state)}

  defp elect(state), do: %{state | leader: Enum.min([node() | Node.list()])}
end
