defmodule MyApp.Thing do
  @moduledoc """
  Frequently read, manually changed values, stored in Postgres and cached on each node.

  A change is broadcast, and connected nodes drop their copy. Broadcasts can be lost, so a copy also
  expires after a minute. While the database is down, a node keeps the copies that it has.
  """

  use GenServer
  alias MyApp.Repo
  require Logger

  @typedoc "Stored as text, so an integer or an atom is the same key as its string."
  @type key :: String.t() | integer | atom

  @expiry :timer.minutes(1)
  # Callers wait this long for a running load of their key, and then query the database too.
  @wait 5_000
  @topic "thing"
  @get ~s|SELECT value FROM "thing" WHERE key = $1|
  @put """
  INSERT INTO "thing" (key, value) VALUES ($1, coalesce($2::jsonb, 'null'))
  ON CONFLICT (key) DO UPDATE SET value = excluded.value
  """

  @doc "Starts this node's copy. Put it after the repo and `Phoenix.PubSub`."
  @spec start_link(term) :: GenServer.on_start()
  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "The value, or nil: from memory, or from the database. Map keys come back as strings."
  @spec get(key) :: term
  def get(key) when key != nil and not is_list(key), do: read(to_string(key), 3)

  # A change discards a running load, so a caller may wait for several.
  @spec read(String.t(), non_neg_integer) :: term
  defp read(key, waits) do
    now = System.monotonic_time(:millisecond)

    case :ets.lookup(__MODULE__, key) do
      [{^key, :unloaded, _until, latch}] when waits > 0 -> wait(key, latch, waits)
      [{^key, :unloaded, _until, ref}] -> load(key, ref, now)
      [{^key, value, until, _ref}] when now < until -> value
      [{^key, old, _until, ref}] -> renew(key, old, ref, now)
      [] -> reserve(key, now, waits)
    end
  end

  @doc "Stores a value. It raises inside a transaction."
  @spec put(key, term) :: :ok | {:error, term}
  def put(key, value) when key != nil and not is_list(key) do
    key = to_string(key)
    # Before the commit, nodes would cache the old value, or one that is then rolled back.
    if Repo.in_transaction?(), do: raise(ArgumentError, "store #{key} after the commit")
    Repo.query!(@put, [key, value])
    :ets.delete(__MODULE__, key)
    announce(@topic, {:changed, key})
  end

  # A broadcast blocks at a full link to a silent node, before it has reached everyone else. So it
  # runs in a task, which then tells each node separately.
  defp announce(topic, message) do
    args = [MyApp.PubSub, topic, message]
    tell = &spawn(:erpc, :cast, [&1, Phoenix.PubSub, :local_broadcast, args])

    Task.start(fn ->
      task = Task.async(Phoenix.PubSub, :broadcast, args)
      Task.yield(task, 1_000) || Task.shutdown(task) || Enum.each([node() | Node.list()], tell)
    end)

    :ok
  end

  # The entry's `ref` is a latch: a process that exits when the load ends or its caller dies.
  defp reserve(key, now, waits) do
    caller = self()
    latch = spawn(fn -> exited?(caller, :infinity) end)

    try do
      if :ets.insert_new(__MODULE__, {key, :unloaded, now, latch}),
        do: load(key, latch, now),
        else: read(key, waits)
    after
      Process.exit(latch, :kill)
    end
  end

  # A transaction does not wait: it may hold the connection that the load needs.
  @spec wait(String.t(), pid, pos_integer) :: term
  defp wait(key, latch, waits) do
    ended? = not Repo.in_transaction?() and exited?(latch, @wait)
    read(key, if(ended?, do: waits - 1, else: 0))
  end

  @spec exited?(pid, timeout) :: boolean
  defp exited?(pid, timeout) do
    monitor = Process.monitor(pid)

    receive do
      {:DOWN, ^monitor, :process, _pid, _reason} -> true
    after
      timeout ->
        Process.demonitor(monitor, [:flush])
        false
    end
  end

  # The old copy gets five more seconds, so that other callers do not queue for the database.
  defp renew(key, old, ref, now) do
    :ets.update_element(__MODULE__, key, {3, now + 5_000})
    load(key, ref, now)
  catch
    # This SQLSTATE class is no outage: the table is gone, or may no longer be read.
    :error, %Postgrex.Error{postgres: %{pg_code: "42" <> _}} = error ->
      :ets.delete(__MODULE__, key)
      reraise error, __STACKTRACE__

    kind, reason ->
      Logger.warning("Serving an old copy: #{Exception.format_banner(kind, reason)}")
      old
  end

  # A change deletes the entry with this `ref`, so a load that overlaps it stores nothing.
  defp load(key, ref, now) do
    value = Repo.query!(@get, [key]).rows |> Enum.concat() |> List.first()
    entry = {key, value, now + @expiry, ref}
    :ets.select_replace(__MODULE__, [{{key, :_, :_, ref}, [], [{:const, entry}]}])
    value
  end

  @impl true
  def init(nil) do
    :ets.new(__MODULE__, [:named_table, :public, read_concurrency: true])
    :ok = Phoenix.PubSub.subscribe(MyApp.PubSub, @topic)
    {:ok, _timer} = :timer.send_interval(@expiry, :sweep)
    {:ok, nil}
  end

  @impl true
  def handle_info(:sweep, nil) do
    unused = System.monotonic_time(:millisecond) - :timer.hours(1)
    :ets.select_delete(__MODULE__, [{{:_, :_, :"$1", :_}, [{:<, :"$1", unused}], [true]}])
    {:noreply, nil}
  end

  def handle_info({:changed, key}, nil) do
    :ets.delete(__MODULE__, key)
    {:noreply, nil}
  end

  def handle_info(_other, nil), do: {:noreply, nil}
end
