# Fails with: "nodedown-not-handled" does not become true
defmodule Proofs.Members do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def all, do: GenServer.call(__MODULE__, :all)

  @impl true
  def init(_) do
    :net_kernel.monitor_nodes(true)
    {:ok, MapSet.new(Node.list())}
  end

  @impl true
  def handle_call(:all, _from, nodes), do: {:reply, nodes, nodes}

  @impl true
  def handle_info({:nodeup, node}, nodes), do: {:noreply, MapSet.put(nodes, node)}
  def handle_info(_other, nodes), do: {:noreply, nodes}
end
