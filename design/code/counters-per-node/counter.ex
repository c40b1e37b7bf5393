defmodule MyApp.Thing do
  @moduledoc """
  Per-node counters whose total is the sum over connected nodes. Each sends its changes every
  second. A node's counts are lost when it leaves or this process restarts. That suits connections,
  if a `:rest_for_one` supervisor starts them after it. Keep lasting totals in a store.

  A key takes memory on every node until each node's own count is back at zero, so count down on
  the node that counted up.
  """

  use GenServer
  alias MyApp.Thing.Outbox

  @pubsub MyApp.PubSub
  @topic "thing"
  @interval 1_000
  @repeat 60_000
  @changed __MODULE__.Changed

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "Counts up, or down by a negative amount."
  def add(key, amount \\ 1) do
    :ets.update_counter(__MODULE__, {key, node()}, amount, {{key, node()}, 0})
    :ets.insert(@changed, {{key, node()}})
    :ok
  end

  @doc "The sum over all nodes. It can be a few seconds stale."
  def total(key) do
    rows = Enum.flat_map([node() | Node.list()], &:ets.lookup(__MODULE__, {key, &1}))
    Enum.sum(for row <- rows, do: elem(row, 1))
  end

  @impl true
  def init(nil) do
    :ets.new(@changed, [:named_table, :public, write_concurrency: true])
    :ets.new(__MODULE__, [:named_table, :public, write_concurrency: true])
    :ok = :net_kernel.monitor_nodes(true)
    :ok = Phoenix.PubSub.subscribe(@pubsub, @topic)
    {:ok, _timer} = :timer.send_interval(@interval, :tell)
    {:ok, _timer} = :timer.send_interval(@repeat, :repeat)
    {:ok, _timer} = :timer.send_interval(@repeat, :sweep)
    {:ok, greet(Outbox.new(), Node.list())}
  end

  # Send absolute values, not deltas, so that the next message repairs a lost one.
  @impl true
  def handle_info(:tell, outbox) do
    batches = Enum.chunk_every(:ets.tab2list(@changed), 500)
    {:noreply, Enum.reduce(batches, outbox, &tell_counts/2)}
  end

  # PubSub can deliver a node's last counts after its `:nodedown`.
  def handle_info({:counts, [{{_key, node}, _count} | _] = counts}, outbox) do
    if node in Node.list(), do: Enum.each(counts, &store/1)
    {:noreply, outbox}
  end

  # A zero is sent only once. If it is lost, the old count expires, because nobody repeats it.
  def handle_info(:sweep, outbox) do
    oldest = System.monotonic_time(:millisecond) - 3 * @repeat
    :ets.select_delete(__MODULE__, [{{:_, :_, :"$1"}, [{:<, :"$1", oldest}], [true]}])
    {:noreply, outbox}
  end

  def handle_info({:forget, node}, outbox) do
    :ets.match_delete(__MODULE__, {{:_, node}, :_, :_})
    {:noreply, outbox}
  end

  def handle_info({:nodedown, node}, outbox),
    do: handle_info({:forget, node}, Outbox.close(outbox, node))

  def handle_info({:nodeup, node}, outbox), do: handle_info(:repeat, greet(outbox, [node]))

  # Full state, for a node that is new or has missed a message.
  def handle_info(:repeat, outbox) do
    for [key] <- :ets.match(__MODULE__, {{:"$1", node()}, :_}),
        do: :ets.insert(@changed, {{key, node()}})

    {:noreply, outbox}
  end

  def handle_info(_other, outbox), do: {:noreply, outbox}

  # Only the rows of other nodes have a third element: the time of their arrival.
  @spec store({{term, node}, integer}) :: true
  defp store({key, 0}), do: :ets.delete(__MODULE__, key)

  defp store({key, count}),
    do: :ets.insert(__MODULE__, {key, count, System.monotonic_time(:millisecond)})

  # The others may still have counts from before this process or its node restarted.
  defp greet(outbox, nodes), do: outbox |> tell(nodes, {:forget, node()}) |> tell(nodes, :repeat)

  defp tell_counts(batch, outbox) do
    # Unmark before reading, so that concurrent increments are sent next time.
    for {key} <- batch, do: :ets.delete(@changed, key)
    counts = Enum.flat_map(batch, fn {key} -> :ets.lookup(__MODULE__, key) end)
    # `delete_object` keeps a row that a caller has changed since the lookup.
    for {_key, 0} = row <- counts, do: :ets.delete_object(__MODULE__, row)
    tell(outbox, Node.list(), {:counts, counts})
  end

  defp tell(outbox, nodes, message),
    do: Outbox.post(outbox, nodes, &Phoenix.PubSub.direct_broadcast(&1, @pubsub, @topic, message))
end
