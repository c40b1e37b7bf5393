defmodule Inventory.Views do
  @moduledoc """
  How often the shop's customers looked at a SKU, on all nodes together.

  Each life of this process on each node has counts of its own, under keys that nobody else writes, so
  the replicas have nothing to disagree about. A total is the sum.

  A reset records the counts so far: deleting another replica's keys can delete unrelated ones.
  """
  use GenServer

  alias Inventory.Cluster

  @crdt Inventory.Views.Map

  def start_link(_opts), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "Counts one look at `sku`."
  def seen(sku), do: GenServer.cast(__MODULE__, {:seen, sku})

  def total(sku) do
    map = DeltaCrdt.to_map(@crdt)
    resets = for {{:reset, _node, _writer}, counts} <- map, do: counts
    before = fn key -> Enum.max([0 | Enum.map(resets, &Map.get(&1, key, 0))]) end
    Enum.sum(for {{^sku, _writer} = key, count} <- map, do: max(count - before.(key), 0))
  end

  @doc "Starts counting anew; a node that is away keeps what it counted."
  def reset do
    GenServer.abcast(Cluster.members(), __MODULE__, :reset)
    :ok
  end

  @impl true
  def init(nil) do
    send(self(), :announce)
    {:ok, %{writer: make_ref(), counts: %{}, replicas: %{}}}
  end

  # Neighbours are pids: with names, a replica that restarts during a sync can empty the map.
  @impl true
  def handle_info(:announce, state) do
    others = List.delete(Cluster.members(), node())
    if pid = Process.whereis(@crdt), do: GenServer.abcast(others, __MODULE__, {:replica, pid})
    Process.send_after(self(), :announce, 1_000)
    {:noreply, state}
  end

  def handle_info(_other, state), do: {:noreply, state}

  @impl true
  def handle_cast({:seen, sku}, state) do
    counts = Map.update(state.counts, sku, 1, &(&1 + 1))
    DeltaCrdt.put(@crdt, {sku, state.writer}, counts[sku])
    {:noreply, %{state | counts: counts}}
  end

  def handle_cast(:reset, state) do
    counts = Map.filter(DeltaCrdt.to_map(@crdt), &match?({{_sku, _writer}, _count}, &1))
    DeltaCrdt.put(@crdt, {:reset, node(), state.writer}, counts)
    {:noreply, state}
  end

  def handle_cast({:replica, pid}, state) do
    replicas = Map.put(state.replicas, node(pid), pid)
    DeltaCrdt.set_neighbours(@crdt, Map.values(replicas))
    {:noreply, %{state | replicas: replicas}}
  end
end
