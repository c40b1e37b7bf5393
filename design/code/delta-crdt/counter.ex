defmodule MyApp.Thing do
  @moduledoc """
  A PN-Counter for each key: every node counts for itself, and a total is the sum of all replicas.

  Each replica writes only its own `{increments, decrements}`, so merging loses no count. Counts that
  no other node has received are lost with their node, and all are lost when all nodes stop at once.
  A restarted node is a new replica: the map grows by one entry for each key that it counts.
  Writes wait while a joining node syncs, so keep to 20,000 entries on up to 5 nodes, or 4,000 on up
  to 20.
  """

  use GenServer

  @type key :: String.t() | integer | atom

  @crdt __MODULE__.Map
  @copy __MODULE__.Copy

  @spec start_link(term) :: GenServer.on_start()
  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc """
  Adds to a total; a negative amount subtracts. Nothing keeps the total above zero. A call that
  times out can still be counted. Keys are compared as text: `1` and `"1"` share a total.
  """
  @spec add(key, integer) :: :ok
  def add(key, amount \\ 1) when is_integer(amount),
    do: GenServer.call(__MODULE__, {:add, text(key), amount})

  @doc "The total, as far as this node knows."
  @spec total(key) :: integer
  def total(key) do
    counts = :ets.match(@copy, {{text(key), :_}, {:"$1", :"$2"}})
    Enum.sum(for [up, down] <- counts, do: up - down)
  end

  defp text(key) when key != nil and not is_list(key), do: to_string(key)

  @impl true
  def init(nil) do
    Process.flag(:trap_exit, true)
    # After a restart, the previous replica may still hold the name.
    previous = Process.monitor(@crdt)
    receive do: ({:DOWN, ^previous, :process, _name, _reason} -> :ok)
    :ets.new(@copy, [:named_table, :ordered_set, :public, read_concurrency: true])
    # Without `:infinite`, two nodes that differ in more than 200 keys delete each other's.
    options = [name: @crdt, max_sync_size: :infinite, on_diffs: &__MODULE__.copy/1]
    {:ok, _pid} = DeltaCrdt.start_link(DeltaCrdt.AWLWWMap, options)
    {:ok, neighbours} = __MODULE__.Neighbours.start_link(@crdt)
    # Not the node's name: after a restart it would overwrite its earlier counts.
    {:ok, %{replica: :crypto.strong_rand_bytes(12), own: %{}, neighbours: neighbours}}
  end

  @impl true
  def handle_call({:add, key, amount}, _from, state) do
    {up, down} = Map.get(state.own, key, {0, 0})
    counts = {up + max(amount, 0), down + max(-amount, 0)}
    # The caller has the deadline. A timeout here would end the replica, with its unsynced counts.
    DeltaCrdt.put(@crdt, {key, state.replica}, counts, :infinity)
    {:reply, :ok, put_in(state.own[key], counts)}
  end

  @impl true
  def handle_info({:EXIT, _pid, reason}, state) when reason != :normal, do: {:stop, reason, state}
  def handle_info(_other, state), do: {:noreply, state}

  @impl true
  def terminate(_reason, %{neighbours: pid}),
    do: if(Process.alive?(pid), do: GenServer.stop(pid, :shutdown))

  @doc false
  def copy(diffs), do: :ets.insert(@copy, for({:add, key, counts} <- diffs, do: {key, counts}))
end
