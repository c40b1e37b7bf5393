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
  @add """
  INSERT INTO "thing" AS t (period, client, used)
  SELECT * FROM unnest($1::bigint[], $2::text[], $3::bigint[])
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

  @doc "Counts a request: `:ok`, or `{:error, {:retry_after, seconds}}`."
  @spec check(String.t() | integer | atom) :: :ok | {:error, {:retry_after, pos_integer}}
  def check(client) when client != nil do
    key = {period(), to_string(client)}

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
    {:ok, load(period())}
  end

  @impl true
  def handle_info(:write, loaded) do
    write()
    Process.send_after(self(), :write, @interval)
    {:noreply, if(period() == loaded, do: loaded, else: load(period()))}
  end

  def handle_info(_other, loaded), do: {:noreply, loaded}

  @impl true
  def terminate(_reason, _loaded), do: write()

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

  # Sorted by key, like the ETS table: two nodes that write in different orders would deadlock.
  defp write do
    __MODULE__
    |> :ets.select([{{:_, :_, :"$1"}, [{:>, :"$1", 0}], [:"$_"]}])
    |> Writer.write(&insert/1, &written/1)
  end

  # Both counters change by differences, which keeps the requests that are counted meanwhile.
  defp insert(entries) do
    known = Map.new(entries, fn {key, used, _unwritten} -> {key, used} end)
    {periods, clients} = entries |> Enum.map(&elem(&1, 0)) |> Enum.unzip()
    %{rows: rows} = Repo.query!(@add, [periods, clients, Enum.map(entries, &elem(&1, 2))])

    for [period, client, total] <- rows,
        do: :ets.update_counter(__MODULE__, {period, client}, total - known[{period, client}])
  end

  defp written({key, _used, amount}), do: :ets.update_counter(__MODULE__, key, {3, -amount})
end
