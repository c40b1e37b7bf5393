defmodule MyApp.Thing.Heal do
  @moduledoc """
  Recovers Mnesia after a partition, which it does not do itself. Run it on every replica. It
  covers all tables that are on disk and have `majority: true`.

  Each node stores, as Mnesia's master nodes, the replicas that have all of its writes. Mnesia
  replaces its copy only with one of theirs. A node that loses the majority restarts Mnesia, and
  serves nothing until it has such a copy. If all wait, one that a majority vouches for loads first.

  Where that is not safe, it logs an error and waits for `load_from/1`. It also starts a stopped
  Mnesia that has a schema on disk, so stop this process before maintenance.

  It decides when a whole table is written to disk, in place of Mnesia's `dc_dump_limit`: after each
  load, and when the table's log has outgrown a quarter of it. Writes wait meanwhile.

  On a node that lost its disk, Mnesia must stay stopped until another replica has loaded the
  tables. Otherwise it can load its empty copies, which then replace all others. So list `:mnesia`
  under `included_applications` in mix.exs: under `extra_applications` it starts by itself.
  """

  use GenServer
  require Logger

  @timeout 5_000
  # With this `dc_dump_limit`, Mnesia never dumps a whole table.
  @never 1.0e-15

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc """
  Call this after `:mnesia.sync_transaction/1`, and acknowledge the write only if it returns true.
  Until then, the commit may exist only on this node.
  """
  @spec confirm(atom) :: boolean
  def confirm(table) do
    holders = record_holders(table)
    holders != [] and Map.new(holders, &{&1, :ok}) == ask(holders, :sync_log, [])
  end

  @doc """
  For an operator: discards this node's copies, with any writes that `source` lacks. If every
  replica waits, first call `load_from(node())` on the one that was running last.
  """
  @spec load_from(node) :: :ok | {:timeout, [atom]} | {:error, term}
  def load_from(source) when source == node() do
    waiting = Enum.filter(tables(), &(active(&1) == [] and stored?(source, &1)))
    Enum.each(waiting, &:mnesia.force_load_table/1)
    if waiting == [], do: {:error, :no_copy_waits}, else: :mnesia.wait_for_tables(waiting, 60_000)
  end

  def load_from(source) do
    shared = Enum.filter(tables(), &(source in replicas(&1)))
    others = Enum.reject(shared, &covered?/1)
    for table <- shared, do: :ok = :mnesia.set_master_nodes(table, [source])
    result = with :ok <- restart(), do: :mnesia.wait_for_tables(shared, 60_000)
    for table <- others, do: :mnesia.set_master_nodes(table, [])
    if shared == [], do: {:error, :not_a_replica}, else: result
  end

  @doc false
  @spec stored?(node, atom) :: boolean
  def stored?(node, table) do
    dir = :erpc.call(node, :mnesia, :system_info, [:directory], @timeout)
    files = for type <- ["DCD", "DAT"], do: Path.join(dir, "#{table}.#{type}")
    Enum.any?(files, &:erpc.call(node, File, :exists?, [&1], @timeout))
  end

  # Writes the master nodes to disk. A join sets them only in memory, so a restart would load an
  # empty or stale copy.
  @doc false
  @spec save_sources() :: [:ok | nil]
  def save_sources do
    mnesia = Process.whereis(:mnesia_tm)
    # Save a stored table only once per start: each save can overwrite a concurrent `confirm/1`.
    saved? = &(:persistent_term.get({__MODULE__, &1}, nil) == mnesia)

    # A starting Mnesia has not read the saved master nodes yet, and a save would replace them.
    tables = if :mnesia.system_info(:is_running) == :yes, do: tables(), else: []

    for table <- tables, covered?(table), not saved?.(table) do
      stored? = stored?(node(), table)
      sources = with [] when not stored? <- masters(table), do: replicas(table) -- [node()]
      result = if sources == [], do: :ok, else: :mnesia.set_master_nodes(table, sources)
      if stored? and result == :ok, do: :persistent_term.put({__MODULE__, table}, mnesia)
    end
  end

  # A node whose code has no `persist/1` yet gets it with the restart of its deploy.
  @doc false
  @spec persisted?([node], atom) :: boolean
  def persisted?(nodes, table) do
    nodes
    |> :erpc.multicall(__MODULE__, :persist, [table], @timeout)
    |> Enum.all?(&(&1 == {:ok, true} or match?({:error, {:exception, :undef, _}}, &1)))
  end

  # Mnesia keeps the writes that arrive while it copies a table only in memory, until a dump.
  @doc false
  @spec persist(atom) :: boolean
  def persist(table) do
    key = {__MODULE__, :persisted, table}
    copy = {Process.whereis(:mnesia_tm), :ets.whereis(table)}
    persisted? = fn -> :persistent_term.get(key, nil) == copy end
    unless_done(persisted?, fn -> dump(table) and :persistent_term.put(key, copy) == :ok end)
  end

  @doc false
  @spec compact(atom) :: boolean
  def compact(table) do
    short_log? = fn -> file_size(table, "DCL") <= max(file_size(table, "DCD") / 4, 1_000_000) end
    unless_done(short_log?, fn -> dump(table) end)
  end

  defp file_size(table, type),
    do: :filelib.file_size(Path.join(:mnesia.system_info(:directory), "#{table}.#{type}"))

  # Callers that wait for the lock find the dump done.
  defp unless_done(done?, dump) do
    alone = fn ->
      :mnesia.lock({:global, __MODULE__, [node()]}, :write)
      done?.() or dump.()
    end

    done?.() or :mnesia.transaction(alone) == {:atomic, true}
  end

  # A dump replaces the log, so it would lose a commit that is logged but not yet in the table.
  # The locks wait for those. Mnesia's own dumps take none, so they stay off.
  defp dump(table) do
    locked = Enum.filter(tables(), &(loaded?(&1) and (&1 == table or covered?(&1))))
    Enum.each(locked, &:mnesia.read_lock_table/1)
    {:ok, _limit} = :mnesia.change_config(:dc_dump_limit, @never)

    table in locked and :mnesia.dump_log() == :dumped and
      save(table, :mnesia.table_info(table, :storage_type))
  end

  # Undocumented, but `dump_log/0` skips a table without a new write, and its subscribers would see
  # a dummy write.
  @spec save(atom, term) :: boolean
  defp save(table, :disc_copies), do: :mnesia_controller.snapshot_dcd([table]) == :dumped
  defp save(table, :disc_only_copies), do: :dets.sync(table) == :ok
  defp save(_table, _other_storage), do: true

  @impl true
  def init(nil) do
    if :mnesia.system_info(:use_dir), do: start()
    send(self(), :tick)
    {:ok, :ok}
  end

  @impl true
  def handle_info(:tick, last) do
    Process.send_after(self(), :tick, 1_000)
    {:noreply, report(check(), last)}
  end

  def handle_info({:mnesia_system_event, event}, last)
      when elem(event, 0) in [:mnesia_down, :inconsistent_database],
      do: {:noreply, report(check(), last)}

  def handle_info(_other, last), do: {:noreply, last}

  defp report(status, last) do
    if status not in [:ok, last], do: Logger.error("#{inspect(__MODULE__)}: Mnesia #{status}")
    status
  end

  defp check do
    running? = :mnesia.system_info(:is_running) != :no
    has_schema? = not running? and :mnesia.system_info(:use_dir)

    cond do
      running? ->
        check_tables()

      has_schema? ->
        if start() == :ok, do: check_tables(), else: "did not start, and tries again."

      true ->
        "has no data here, and stays stopped until you form or join the cluster."
    end
  end

  defp check_tables do
    :mnesia.subscribe(:system)
    save_sources()
    strangers = :mnesia.system_info(:db_nodes) -- active(:schema)
    for node <- strangers -- Node.list(), do: spawn(Node, :connect, [node])
    covered = Enum.filter(tables(), &covered?/1)

    if Enum.any?(covered, &cut_off?/1) or outnumbered?(strangers) do
      rejoin(Enum.reject(tables(), &survives_restart?/1))
    else
      # In another process, because a dump waits for locks.
      for table <- tables(),
          loaded?(table),
          do: :erpc.multicall([node()], __MODULE__, :compact, [table], 1_000)

      covered |> Enum.map(&maintain/1) |> Enum.find(:ok, &(&1 != :ok))
    end
  catch
    kind, reason -> "could not be checked: #{Exception.format_banner(kind, reason)}"
  end

  # A stale copy must not stay loaded: a node that boots would join it to the others as it is.
  defp cut_off?(table) do
    loaded?(table) and not majority?(active(table), table) and node() not in vouched_for(table)
  end

  # This only decides which side restarts. The master nodes decide which copy stays.
  defp outnumbered?(strangers) do
    running = for {node, :yes} <- ask(strangers, :system_info, [:is_running]), do: node
    # A node that joins with a new disk counts the others before they count it. It is not a side
    # of a partition, and has another schema until it has joined.
    cookie = :mnesia.table_info(:schema, :cookie)
    members = for {node, ^cookie} <- ask(running, :table_info, [:schema, :cookie]), do: node
    sides = ask(members, :table_info, [:schema, :active_replicas])
    mine = active(:schema)

    Enum.any?(sides, fn {other, theirs} ->
      other not in mine and {length(mine), other} < {length(theirs), node()}
    end)
  end

  defp rejoin([]), do: "was cut off from other replicas, and restarted: #{inspect(restart())}"

  defp rejoin(tables),
    do: "is cut off, and a restart could lose writes to #{inspect(tables)}. See load_from/1."

  defp restart, do: with(:stopped <- :mnesia.stop(), do: start())
  defp start, do: await_start(Task.async(&:mnesia.start/0))

  # Mnesia asks only once how an interrupted commit ended, so in a partition it would wait forever.
  # Do not set `max_wait_for_decision` instead: its abort can undo the commit on other replicas.
  defp await_start(task) do
    case Task.yield(task, @timeout) do
      {:ok, result} ->
        result

      nil ->
        with pid when is_pid(pid) <- Process.whereis(:mnesia_tm),
             {_item, stack} <- Process.info(pid, :current_stacktrace),
             true <- List.keymember?(stack, :wait_for_decision, 1),
             do: Process.exit(pid, :kill)

        await_start(task)
    end
  end

  defp maintain(table) do
    if active(table) == [] and List.first(vouched_for(table)) == node(),
      do: :mnesia.force_load_table(table)

    record_holders(table)

    if loaded?(table),
      do: :ok,
      else: "waits for #{table} from #{inspect(masters(table))}. If in vain, see load_from/1."
  end

  # A majority has recorded each confirmed write, so these replicas have missed none.
  defp vouched_for(table) do
    votes = ask(active(:schema), :table_info, [table, :master_nodes])
    votes = Map.filter(votes, fn {node, _its} -> stored?(node, table) end)

    for candidate <- Enum.sort(Map.keys(votes)),
        voters = for({node, [_ | _] = its} <- votes, candidate in [node | its], do: node),
        candidate in voters and majority?(voters, table),
        do: candidate
  end

  # Returns no holders unless they are a majority, agree on who gets the writes, and have them on disk.
  defp record_holders(table) do
    active = active(table)
    infos = ask(active, :table_info, [table, :all])
    holders = for node <- active, infos[node][:where_to_read] == node, do: node
    agrees? = &(Enum.sort(infos[&1][:active_replicas]) == active)

    recorded? = fn node ->
      infos[node][:master_nodes] == holders -- [node] or
        ask([node], :set_master_nodes, [table, holders -- [node]]) == %{node => :ok}
    end

    agreed? = node() in holders and majority?(holders, table) and Enum.all?(holders, agrees?)
    stored? = agreed? and persisted?(holders, table)
    if stored? and Enum.all?(holders, recorded?), do: holders, else: []
  end

  defp ask(nodes, function, arguments) do
    nodes = Enum.filter(nodes, &(&1 in [node() | Node.list()]))
    replies = :erpc.multicall(nodes, :mnesia, function, arguments, @timeout)
    for {node, {:ok, reply}} <- Enum.zip(nodes, replies), into: %{}, do: {node, reply}
  end

  defp survives_restart?(table) do
    not loaded?(table) or (covered?(table) and masters(table) != []) or
      (on_disk?(table) and replicas(table) == [node()])
  end

  defp tables, do: :mnesia.system_info(:local_tables) -- [:schema]
  defp covered?(table), do: on_disk?(table) and :mnesia.table_info(table, :majority)
  defp on_disk?(table), do: :mnesia.table_info(table, :ram_copies) == []
  defp loaded?(table), do: :mnesia.table_info(table, :where_to_read) == node()
  defp replicas(table), do: :mnesia.table_info(table, :all_nodes)
  defp active(table), do: Enum.sort(:mnesia.table_info(table, :active_replicas))
  defp masters(table), do: :mnesia.table_info(table, :master_nodes)
  defp majority?(nodes, table), do: 2 * length(nodes) > length(replicas(table))
end
