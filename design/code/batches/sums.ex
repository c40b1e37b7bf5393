defmodule MyApp.Thing do
  @moduledoc """
  Counts in memory and adds the totals to their Postgres rows every five seconds. A crash loses
  unwritten counts, and a write that timed out may count twice, so do not use it for money.
  """

  use GenServer, shutdown: 30_000
  alias MyApp.Repo
  alias MyApp.Thing.Writer

  @typedoc "Stored as text, so an integer or an atom is the same id as its string."
  @type id :: String.t() | integer | atom

  @interval 5_000
  @most 100_000
  @add """
  INSERT INTO "thing" AS t (id, total) SELECT * FROM unnest($1::text[], $2::bigint[])
  ON CONFLICT (id) DO UPDATE SET total = t.total + excluded.total
  """
  @total ~s|SELECT total FROM "thing" WHERE id = $1|

  @doc "Starts the buffer. Put it after the repo and before its callers: it writes at shutdown."
  @spec start_link(term) :: GenServer.on_start()
  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "Adds to a total. New ids are refused while 100,000 are waiting to be written."
  @spec add(id, integer) :: :ok | {:error, :full}
  def add(id, amount \\ 1) when is_integer(amount) do
    id = text(id)

    if :ets.info(__MODULE__, :size) < @most or :ets.member(__MODULE__, id) do
      :ets.update_counter(__MODULE__, id, amount, {id, 0})
      :ok
    else
      {:error, :full}
    end
  end

  @doc "The stored total, without what the nodes still buffer."
  @spec total(id) :: integer
  def total(id), do: Repo.query!(@total, [text(id)]).rows |> List.flatten() |> Enum.sum()

  @impl true
  def init(nil) do
    Process.flag(:trap_exit, true)
    concurrency = [write_concurrency: true, decentralized_counters: false]
    :ets.new(__MODULE__, [:named_table, :ordered_set, :public | concurrency])
    Process.send_after(self(), :write, @interval)
    {:ok, nil}
  end

  @impl true
  def handle_info(:write, nil) do
    write(__MODULE__)
    Process.send_after(self(), :write, @interval)
    {:noreply, nil}
  end

  def handle_info(_other, nil), do: {:noreply, nil}

  # Renamed, so that a late caller raises: its entry would never be written.
  @impl true
  def terminate(_reason, nil), do: write(:ets.rename(__MODULE__, __MODULE__.Closed))

  # Sorted by id, like the ETS table: two nodes that write in different orders would deadlock.
  defp write(table), do: Writer.write(:ets.tab2list(table), &insert/1, &remove(table, &1))

  defp insert(entries) do
    {ids, amounts} = Enum.unzip(entries)
    Repo.query!(@add, [ids, amounts])
  end

  # Subtract only what was written: counts added meanwhile stay for the next flush.
  defp remove(table, {id, amount}) do
    :ets.update_counter(table, id, -amount)
    :ets.delete_object(table, {id, 0})
  end

  defp text(id) when id != nil, do: to_string(id)
end
