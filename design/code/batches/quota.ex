defmodule MyApp.Thing do
  @moduledoc """
  An approximate request limit per client and UTC day. Each node counts in memory, and every five
  seconds adds its counts to Postgres, which returns the totals of all nodes. Until then each node
  may admit all that it believes is left, so do not use it for money.
  """

  use GenServer, shutdown: 30_000
  require Logger
  alias MyApp.Repo
  alias MyApp.Thing.Writer

  @limit 1_000
  @period 86_400
  @interval 5_000
  # A batch that timed out may have been stored. Entries are numbered, and the writer's highest
  # number commits with them, so a retry skips those that have counted.
  @add """
  WITH writer AS (
    INSERT INTO "thing_writers" AS w (id, previous, highest) VALUES ($1, 0, $2)
    ON CONFLICT (id) DO UPDATE SET previous = w.highest, highest = greatest(w.highest, $2)
    RETURNING previous
  )
  INSERT INTO "thing" AS t (period, client, used) SELECT period, client, amount
  FROM unnest($3::bigint[], $4::text[], $5::bigint[], $6::bigint[])
    AS batch (period, client, amount, number)
  WHERE number > (SELECT previous FROM writer)
  ON CONFLICT (period, client) DO UPDATE SET used = t.used + excluded.used
  RETURNING period, client, used
  """
  @load """
  WITH expired AS (DELETE FROM "thing" WHERE period < $1::bigint - 1)
  SELECT client, used FROM "thing" WHERE period = $1
  """

  @doc "Loads the stored counts. Put it after the repo, so that it can write at shutdown."
  @spec start_link(term) :: GenServer.on_start()
  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc """
  Counts a request: `:ok`, or `{:error, {:retry_after, seconds}}`. Raises if Postgres could not
  store the client's id.
  """
  @spec check(String.t() | charlist | integer | atom) ::
          :ok | {:error, {:retry_after, pos_integer}}
  def check(client) when client != nil do
    key = {period(), Writer.id!(client)}

    case :ets.lookup(__MODULE__, key) do
      [{_key, used, _unwritten}] when used >= @limit ->
        {:error, {:retry_after, @period - rem(System.os_time(:second), @period)}}

      _below_limit ->
        :ets.update_counter(__MODULE__, key, [{2, 1}, {3, 1}], {key, 0, 0})
        :ok
    end
  end

  @impl true
  def init(nil) do
    Process.flag(:trap_exit, true)
    :ets.new(__MODULE__, [:named_table, :ordered_set, :public, write_concurrency: true])
    Process.send_after(self(), :write, @interval)
    writer = Base.encode16(:crypto.strong_rand_bytes(16))
    {:ok, %{period: load(period()), writer: writer, unconfirmed: []}}
  end

  @impl true
  def handle_info(:write, state) do
    state = write(state)
    Process.send_after(self(), :write, @interval)

    if period() == state.period,
      do: {:noreply, state},
      else: {:noreply, %{state | period: load(period()), unconfirmed: current(state.unconfirmed)}}
  end

  def handle_info(_other, state), do: {:noreply, state}

  @impl true
  def terminate(_reason, state), do: write(state)

  defp period, do: div(System.os_time(:second), @period)

  # Also drops earlier periods. If it fails, each total arrives with the client's first write.
  defp load(period) do
    :ets.select_delete(__MODULE__, [{{{:"$1", :_}, :_, :_}, [{:<, :"$1", period}], [true]}])

    for [client, used] <- Repo.query!(@load, [period]).rows,
        do: :ets.insert_new(__MODULE__, {{period, client}, used, 0})

    period
  rescue
    error ->
      Logger.warning("Counts not loaded: #{Exception.message(error)}")
      period
  end

  # Without the entries of the periods that `load/1` has dropped.
  @spec current([tuple]) :: [tuple]
  defp current(entries), do: Enum.filter(entries, &:ets.member(__MODULE__, elem(&1, 0)))

  # Unconfirmed entries are sent again unchanged. Newer counts wait for them.
  defp write(state) do
    with %{unconfirmed: []} <- flush(state),
         do: flush(%{state | unconfirmed: numbered(state.writer)})
  end

  # Sorted by key, like the ETS table: two nodes that write in different orders would deadlock.
  @spec numbered(String.t()) :: [tuple]
  defp numbered(writer) do
    unwritten = :ets.select(__MODULE__, [{{:_, :_, :"$1"}, [{:>, :"$1", 0}], [:"$_"]}])

    for {key, used, amount} <- unwritten,
        do: {key, used, amount, {writer, System.unique_integer([:positive, :monotonic])}}
  end

  @spec flush(map) :: map
  defp flush(%{writer: writer, unconfirmed: entries} = state) do
    if Writer.write(entries, &insert(writer, &1), fn _entry -> :ok end) == :ok do
      for {key, _used, amount, _stamp} <- entries,
          do: :ets.update_counter(__MODULE__, key, {3, -amount})

      %{state | unconfirmed: []}
    else
      state
    end
  end

  # Both counters change by differences, which keeps the requests that are counted meanwhile.
  defp insert(writer, entries) do
    known = Map.new(entries, &{elem(&1, 0), elem(&1, 1)})
    {periods, clients} = entries |> Enum.map(&elem(&1, 0)) |> Enum.unzip()
    numbers = for {_key, _used, _amount, {_writer, number}} <- entries, do: number
    columns = [periods, clients, Enum.map(entries, &elem(&1, 2)), numbers]
    %{rows: rows} = Repo.query!(@add, [writer, List.last(numbers, 0) | columns])

    for [period, client, total] <- rows,
        do: :ets.update_counter(__MODULE__, {period, client}, total - known[{period, client}])
  end
end
