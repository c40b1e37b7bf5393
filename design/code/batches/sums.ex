defmodule MyApp.Thing do
  @moduledoc """
  Counts in memory and adds the totals to their Postgres rows every five seconds. A crash loses
  unwritten counts, so do not use it for money.
  """

  use GenServer, shutdown: 30_000
  alias MyApp.Repo
  alias MyApp.Thing.Writer

  @typedoc "Stored as text, so an integer or an atom is the same id as its string."
  @type id :: String.t() | integer | atom

  @interval 5_000
  @most 100_000
  # A batch that timed out may have been stored. Entries are numbered, and the writer's highest
  # number commits with them, so a retry skips those that have counted.
  @add """
  WITH writer AS (
    INSERT INTO "thing_writers" AS w (id, previous, highest) VALUES ($1, 0, $2)
    ON CONFLICT (id) DO UPDATE SET previous = w.highest, highest = greatest(w.highest, $2)
    RETURNING previous
  )
  INSERT INTO "thing" AS t (id, total) SELECT id, amount
  FROM unnest($3::text[], $4::bigint[], $5::bigint[]) AS batch (id, amount, number)
  WHERE number > (SELECT previous FROM writer)
  ON CONFLICT (id) DO UPDATE SET total = t.total + excluded.total
  """
  @total ~s|SELECT total FROM "thing" WHERE id = $1|

  @doc "Starts the buffer. Put it after the repo and before its callers: it writes at shutdown."
  @spec start_link(term) :: GenServer.on_start()
  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc """
  Adds to a total. Raises if Postgres could not store the id or the amount. New ids are refused
  while 100,000 are waiting to be written.
  """
  @spec add(id, integer) :: :ok | {:error, :full}
  def add(id, amount \\ 1) when is_integer(amount) and abs(amount) < 0x8000000000000000 do
    id = Writer.id!(id)

    if :ets.info(__MODULE__, :size) < @most or :ets.member(__MODULE__, id) do
      :ets.update_counter(__MODULE__, id, amount, {id, 0})
      :ok
    else
      {:error, :full}
    end
  end

  @doc "The stored total, without what the nodes still buffer."
  @spec total(id) :: integer
  def total(id), do: Repo.query!(@total, [Writer.id!(id)]).rows |> List.flatten() |> Enum.sum()

  @impl true
  def init(nil) do
    Process.flag(:trap_exit, true)
    concurrency = [write_concurrency: true, decentralized_counters: false]
    :ets.new(__MODULE__, [:named_table, :ordered_set, :public | concurrency])
    Process.send_after(self(), :write, @interval)
    {:ok, %{writer: Base.encode16(:crypto.strong_rand_bytes(16)), unconfirmed: []}}
  end

  @impl true
  def handle_info(:write, state) do
    state = write(__MODULE__, state)
    Process.send_after(self(), :write, @interval)
    {:noreply, state}
  end

  def handle_info(_other, state), do: {:noreply, state}

  # Renamed, so that a late caller raises: its entry would never be written.
  @impl true
  def terminate(_reason, state), do: write(:ets.rename(__MODULE__, __MODULE__.Closed), state)

  # Unconfirmed entries are sent again unchanged. Newer counts wait for them.
  defp write(table, state) do
    with %{unconfirmed: []} <- flush(table, state),
         do: flush(table, %{state | unconfirmed: numbered(table, state.writer)})
  end

  # Sorted by id, like the ETS table: two nodes that write in different orders would deadlock.
  @spec numbered(atom, String.t()) :: [{String.t(), integer, {String.t(), pos_integer}}]
  defp numbered(table, writer) do
    for {id, amount} <- :ets.tab2list(table),
        do: {id, amount, {writer, System.unique_integer([:positive, :monotonic])}}
  end

  @spec flush(atom, map) :: map
  defp flush(table, %{writer: writer, unconfirmed: entries} = state) do
    if Writer.write(entries, &insert(writer, &1), fn _entry -> :ok end) == :ok do
      Enum.each(entries, &remove(table, &1))
      %{state | unconfirmed: []}
    else
      state
    end
  end

  defp insert(writer, entries) do
    {ids, amounts, stamps} = :lists.unzip3(entries)
    numbers = Enum.map(stamps, &elem(&1, 1))
    Repo.query!(@add, [writer, List.last(numbers, 0), ids, amounts, numbers])
  end

  # Subtract only what was written: counts added meanwhile stay for the next flush.
  defp remove(table, {id, amount, _stamp}) do
    :ets.update_counter(table, id, -amount)
    :ets.delete_object(table, {id, 0})
  end
end
