# Fails with: "nodeup-without-node-list" does not become true
defmodule Proofs.Peers do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def all, do: GenServer.call(__MODULE__, :all)

  @impl true
  def init(_) do
    :net_kernel.monitor_nodes(true)
    {:ok, MapSet.new()}
  end

  @impl true
  def handle_call(:all, _from, peers), do: {:reply, peers, peers}

  @impl true
  def handle_info({:nodeup, node}, peers), do: {:noreply, MapSet.put(peers, node)}
  def handle_info({:nodedown, node}, peers), do: {:noreply, MapSet.delete(peers, node)}
end
