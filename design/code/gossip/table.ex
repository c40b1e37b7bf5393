defmodule MyApp.Thing do
  @moduledoc """
  A replicated in-memory table in which each node writes only its own entries, such as its queues,
  tenants or connections.

  A change is broadcast immediately, and a full sync every 30 seconds repairs lost messages. A
  node's entries are removed when it leaves. Keys are compared with `==`, so `1` is `1.0`.
  """

  use GenServer
  alias MyApp.Thing.Outbox

  @interval 30_000

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "Announces to the connected nodes that this one has the key."
  def put(key, value), do: GenServer.call(__MODULE__, {:put, key, value})

  @doc "Withdraws this node's entry."
  def delete(key), do: GenServer.call(__MODULE__, {:delete, key})

  @doc "Returns `[{node, value}]` for a key. It may be stale, so the other node must check again."
  def lookup(key) do
    for node <- [node() | Node.list()],
        {_key, value, _round} <- :ets.lookup(__MODULE__, {node, key}),
        do: {node, value}
  end

  @impl true
  def init(nil) do
    :ets.new(__MODULE__, [:named_table, :ordered_set, read_concurrency: true])
    :ok = :net_kernel.monitor_nodes(true)
    {:ok, _timer} = :timer.send_interval(@interval, :tell_all)
    # Nodes that connected earlier sent their entries before this process could receive them.
    outbox = Outbox.post(Outbox.new(), Node.list(), &tell(&1, {:ask, node()}))
    {:ok, Outbox.post(outbox, Node.list(), &tell_all/1)}
  end

  @impl true
  def handle_call({:put, key, value}, _from, outbox) do
    :ets.insert(__MODULE__, {{node(), key}, value, nil})
    {:reply, :ok, Outbox.post(outbox, Node.list(), &tell_key(&1, key))}
  end

  def handle_call({:delete, key}, _from, outbox) do
    :ets.delete(__MODULE__, {node(), key})
    {:reply, :ok, Outbox.post(outbox, Node.list(), &tell_key(&1, key))}
  end

  # Messages of one node arrive in the order in which it sent them.
  @impl true
  def handle_cast({:put, node, key, value}, outbox) do
    :ets.insert(__MODULE__, {{node, key}, value, nil})
    {:noreply, outbox}
  end

  def handle_cast({:delete, node, key}, outbox) do
    :ets.delete(__MODULE__, {node, key})
    {:noreply, outbox}
  end

  def handle_cast({:ask, node}, outbox), do: handle_info({:nodeup, node}, outbox)

  def handle_cast({:batch, entries}, outbox) do
    :ets.insert(__MODULE__, entries)
    {:noreply, outbox}
  end

  # Remove the entries that this sync did not include. The rest stays readable throughout.
  def handle_cast({:done, node, round}, outbox) do
    :ets.select_delete(__MODULE__, [{{{node, :_}, :_, :"$1"}, [{:"=/=", :"$1", round}], [true]}])
    {:noreply, outbox}
  end

  @impl true
  def handle_info(:tell_all, outbox),
    do: {:noreply, Outbox.post(outbox, Node.list(), &tell_all/1)}

  def handle_info({:nodeup, node}, outbox),
    do: {:noreply, Outbox.post(outbox, [node], &tell_all/1)}

  def handle_info({:nodedown, node}, outbox) do
    :ets.match_delete(__MODULE__, {{node, :_}, :_, :_})
    {:noreply, Outbox.close(outbox, node)}
  end

  # A crash would lose the entries.
  def handle_info(_other, outbox), do: {:noreply, outbox}

  # Read when it is sent, so that a queued change never undoes what a full sync has delivered.
  defp tell_key(peer, key) do
    case :ets.lookup(__MODULE__, {node(), key}) do
      [{_key, value, _round}] -> tell(peer, {:put, node(), key, value})
      [] -> tell(peer, {:delete, node(), key})
    end
  end

  # In batches: one large message would block the connection and the readers of the table.
  defp tell_all(peer) do
    own = :ets.select(__MODULE__, [{{{node(), :_}, :_, :_}, [], [:"$_"]}], 500)
    tell_batches(peer, System.unique_integer(), own)
  end

  defp tell_batches(peer, round, :"$end_of_table"), do: tell(peer, {:done, node(), round})

  defp tell_batches(peer, round, {entries, rest}) do
    tell(peer, {:batch, Enum.map(entries, &put_elem(&1, 2, round))})
    tell_batches(peer, round, :ets.select(rest))
  end

  defp tell(peer, message), do: GenServer.cast({__MODULE__, peer}, message)
end
