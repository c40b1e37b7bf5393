defmodule MyApp.Thing do
  @moduledoc """
  The newest value of each device or user, buffered in memory and written to Postgres in batches.
  They are written every five seconds and at shutdown. A crash loses the buffer.
  """

  use GenServer, shutdown: 30_000
  alias MyApp.Repo
  alias MyApp.Thing.Writer

  @interval 5_000
  @most 100_000
  # Another node may have written a newer one.
  @upsert """
  INSERT INTO "thing" AS t (id, value, seen_at) SELECT id, coalesce(value, 'null'), seen_at
  FROM jsonb_to_recordset($1) AS batch (id text, value jsonb, seen_at timestamptz)
  ON CONFLICT (id) DO UPDATE SET value = excluded.value, seen_at = excluded.seen_at
  WHERE t.seen_at < excluded.seen_at
  """

  @doc "Starts the buffer. Put it after the repo and before its callers: it writes at shutdown."
  @spec start_link(term) :: GenServer.on_start()
  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc """
  Buffers a value: only the last one before the next write is stored, as JSON. Raises if Postgres
  could not store the id or the value. New ids are refused while 100,000 are waiting.
  """
  @spec report(String.t() | integer | atom, term) :: :ok | {:error, :full}
  def report(id, value) do
    id = Writer.id!(id)

    if :ets.info(__MODULE__, :size) < @most or :ets.member(__MODULE__, id) do
      :ets.insert(__MODULE__, {id, Writer.json!(value), DateTime.utc_now()})
      :ok
    else
      {:error, :full}
    end
  end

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
    rows = for {id, value, seen_at} <- entries, do: %{id: id, value: value, seen_at: seen_at}
    Repo.query!(@upsert, [rows])
  end

  # Remove only what was written: a value that arrived meanwhile stays for the next flush.
  defp remove(table, entry), do: :ets.delete_object(table, entry)
end
