defmodule MyApp.Thing do
  @moduledoc """
  Buffers append-only rows, such as measurements, views or log lines. They are kept in memory and
  inserted into Postgres every five seconds and at shutdown. A crash loses the buffer.

  New rows are rejected while 100,000 are waiting: in a database outage, or near 20,000 a second.
  """

  use GenServer, shutdown: 30_000
  alias MyApp.Repo
  alias MyApp.Thing.Writer

  @interval 5_000
  @most 100_000
  # A batch that timed out may have been stored. Its ids then exist, so a retry adds no
  # duplicates.
  @insert """
  INSERT INTO "thing" (id, at, data) SELECT id, at, coalesce(data, 'null')
  FROM jsonb_to_recordset($1) AS batch (id uuid, at timestamptz, data jsonb)
  ON CONFLICT DO NOTHING
  """
  @missing """
  SELECT 1 FROM jsonb_to_recordset($1) AS batch (id uuid)
  WHERE NOT EXISTS (SELECT 1 FROM "thing" AS t WHERE t.id = batch.id) LIMIT 1
  """

  @doc "Starts the buffer. Put it after the repo and before its callers: it writes at shutdown."
  @spec start_link(term) :: GenServer.on_start()
  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "Buffers a row. Raises if Postgres could not store the data as JSON."
  @spec add(term) :: :ok | {:error, :full}
  def add(data) do
    if :ets.info(__MODULE__, :size) < @most do
      id = Base.encode16(:crypto.strong_rand_bytes(16))
      :ets.insert(__MODULE__, {id, DateTime.utc_now(), Writer.json!(data)})
      :ok
    else
      {:error, :full}
    end
  end

  @impl true
  def init(nil) do
    Process.flag(:trap_exit, true)
    :ets.new(__MODULE__, [:named_table, :public, write_concurrency: true])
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

  # Renamed, so that a late caller is refused: its entry would never be written.
  @impl true
  def terminate(_reason, nil), do: write(:ets.rename(__MODULE__, __MODULE__.Closed))

  # By day, so that rows whose partition is missing do not hold up the others.
  defp write(table) do
    days = Enum.group_by(:ets.tab2list(table), &DateTime.to_date(elem(&1, 1)))
    remove = fn {id, _at, _data} -> :ets.delete(table, id) end
    for {_day, entries} <- days, do: Writer.write(entries, &insert/1, remove)
  end

  defp insert(entries) do
    rows = for {id, at, data} <- entries, do: %{id: id, at: at, data: data}
    skipped? = Repo.query!(@insert, [rows]).num_rows < length(rows)

    # `DO NOTHING` also skips a row that violates another unique index.
    if skipped? and Repo.query!(@missing, [rows]).num_rows > 0,
      do: raise("the row conflicts with another one")
  end
end
