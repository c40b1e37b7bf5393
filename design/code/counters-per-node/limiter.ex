defmodule MyApp.Thing do
  @moduledoc """
  An approximate cluster-wide rate limit per client and minute. Every node counts locally and
  broadcasts its counts each second, so a client can exceed the limit for that long. In a
  partition each side allows the full limit.
  """

  use GenServer
  alias MyApp.Thing.Outbox

  # Per client, across all nodes.
  @limit 600
  @window 60
  @changed __MODULE__.Changed

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "Counts a request: `:ok`, or `{:error, {:retry_after, seconds}}`."
  def check(client) do
    window = window()
    key = {window, client, node()}
    own = :ets.update_counter(__MODULE__, key, 1, {key, 0})
    :ets.insert(@changed, {key})
    others = stored({window, client, :others})
    left = @window - rem(System.os_time(:second), @window)
    if own + others <= @limit, do: :ok, else: {:error, {:retry_after, left}}
  end

  defp stored(key), do: Enum.sum(for {_key, count} <- :ets.lookup(__MODULE__, key), do: count)

  # All nodes must use the same window: with clock skew, a client gets slightly more.
  defp window, do: div(System.os_time(:second), @window)

  @impl true
  def init(nil) do
    :ets.new(@changed, [:named_table, :public, write_concurrency: true])
    :ets.new(__MODULE__, [:named_table, :public, write_concurrency: true])
    {:ok, _timer} = :timer.send_interval(1_000, :tell)
    :ok = :net_kernel.monitor_nodes(true)
    {:ok, tell(Outbox.new(), Node.list(), :repeat)}
  end

  # Send absolute values, not deltas, so that the client's next request repairs a lost message.
  @impl true
  def handle_info(:tell, outbox) do
    :ets.select_delete(__MODULE__, [{{{:"$1", :_, :_}, :_}, [{:<, :"$1", window()}], [true]}])
    batches = Enum.chunk_every(:ets.tab2list(@changed), 500)
    {:noreply, Enum.reduce(batches, outbox, &tell_counts/2)}
  end

  def handle_info({:nodeup, _node}, outbox), do: handle_cast(:repeat, outbox)

  # The counts of a node that has left still apply, until their window ends.
  def handle_info({:nodedown, node}, outbox), do: {:noreply, Outbox.close(outbox, node)}

  def handle_info(_other, outbox), do: {:noreply, outbox}

  # All counts of this node, for one that has just started or connected.
  @impl true
  def handle_cast(:repeat, outbox) do
    for {key, _count} <- :ets.match_object(__MODULE__, {{window(), :_, node()}, :_}),
        do: :ets.insert(@changed, {key})

    {:noreply, outbox}
  end

  def handle_cast({:counts, counts}, outbox) do
    for {{window, client, _node} = key, count} <- counts do
      sum = {window, client, :others}
      :ets.insert(__MODULE__, [{key, count}, {sum, stored(sum) + count - stored(key)}])
    end

    {:noreply, outbox}
  end

  defp tell_counts(batch, outbox) do
    # Unmark before reading, so that concurrent increments are sent next time.
    for {key} <- batch, do: :ets.delete(@changed, key)
    counts = Enum.flat_map(batch, fn {key} -> :ets.lookup(__MODULE__, key) end)
    tell(outbox, Node.list(), {:counts, counts})
  end

  defp tell(outbox, nodes, message),
    do: Outbox.post(outbox, nodes, &GenServer.cast({__MODULE__, &1}, message))
end
