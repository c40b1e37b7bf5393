defmodule MyApp.Thing do
  @moduledoc """
  Values in Mnesia that only a majority of the nodes may change.

  These nodes need stable names and persistent disks, as in a StatefulSet. Call `form/0` only
  once, on one node, when all are running. List `:mnesia` under `included_applications`.
  Add this module to the supervision tree, and `MyApp.Thing.Heal` after it.

  If a dependency starts Mnesia, use `extra_applications`. Mnesia then runs before this module, so
  start a node with a new disk last: replicas that boot beside it can take its empty copy.

  Do not write from `terminate/2`: after `form/0` or healing, Mnesia stops before your application.
  """

  @table :thing
  @timeout 15_000

  def child_spec(_options), do: %{id: __MODULE__, start: {__MODULE__, :start, []}}

  # A single node, as in development and tests, has no other nodes to wait for.
  @doc false
  def start do
    # A release's `eval`, as for a migration, is no member.
    if System.get_env("RELEASE_COMMAND") == "eval", do: :ignore, else: start_node()
  end

  defp start_node do
    # Without this setting, Mnesia would keep its data in the working directory.
    Application.fetch_env!(:mnesia, :dir)
    nodes = Application.fetch_env!(:my_app, :mnesia_nodes)

    if nodes == [node()] do
      :ok = :mnesia.start()
      _ok_or_formed_before = form()
      :ok = :mnesia.wait_for_tables([@table], 60_000)
    else
      stay_out(nodes)
    end

    :ignore
  end

  # A replica that boots joins any running Mnesia, whose empty copy could then replace the table.
  @doc false
  @spec stay_out([node]) :: :ok | {:error, term} | nil
  def stay_out(nodes) do
    running? = :mnesia.system_info(:is_running) == :yes
    if running?, do: __MODULE__.Heal.save_sources()

    if not stored?(node()) do
      if running? and :mnesia.system_info(:tables) == [:schema], do: :mnesia.stop()
      # For a node that has the schema already.
      :mnesia.set_master_nodes(@table, nodes -- [node()])
    end
  end

  @doc """
  Creates the schema and the table on the configured nodes: `:ok` or `{:error, reason}`.

  Call it again for a node that is new or has lost its disk: it reports that the table exists, and
  copies it. Until every replica has loaded the table, it returns `{:error, :not_loaded}`. After an
  error, it stops Mnesia on the nodes that it reaches and that have no tables.

  After `{:error, {:not_copied, node}}`, call it again.
  """
  def form do
    nodes = Application.fetch_env!(:my_app, :mnesia_nodes)
    options = [attributes: [:key, :value], disc_copies: nodes, majority: true]

    with :ok <- new_or_loaded(nodes),
         :ok <- join(nodes),
         # Mnesia starts with its schema in memory. If this fails, so does the next step.
         Enum.each(nodes, &:mnesia.change_table_copy_type(:schema, &1, :disc_copies)),
         :ok <- add_copies(nodes),
         {:atomic, :ok} <- :mnesia.create_table(@table, options) do
      confirmed?()
      :ok
    else
      {_aborted_or_error, reason} ->
        # Also if the table exists: its copy to a new disk may still be interrupted.
        :erpc.multicall(nodes, __MODULE__, :stay_out, [nodes], @timeout)
        {:error, reason}
    end
  end

  # For nodes that are new to the list. Each copy is confirmed before the next begins, because a
  # new disk vouches for every replica.
  defp add_copies(nodes) do
    failed = Enum.find(nodes, &(not add_copy(&1)))
    if failed, do: {:error, {:not_copied, failed}}, else: :ok
  end

  defp add_copy(node) do
    case :mnesia.add_table_copy(@table, node, :disc_copies) do
      {:atomic, :ok} -> confirmed?()
      {:aborted, reason} -> is_tuple(reason) and elem(reason, 0) in [:already_exists, :no_exists]
    end
  end

  # `change_config/2` succeeds even if it reached no node. A schema that is then written to
  # disk can never be merged, and crashes Mnesia on each replica that starts.
  defp join(nodes) do
    with [{:ok, :ok}] <- Enum.uniq(:erpc.multicall(nodes, :mnesia, :start, [], 30_000)),
         {:ok, _joined} <- :mnesia.change_config(:extra_db_nodes, nodes -- [node()]),
         [] <- nodes -- :mnesia.system_info(:running_db_nodes) do
      :ok
    else
      {:error, reason} -> {:error, reason}
      _not_everywhere -> {:error, :mnesia_not_started}
    end
  end

  defp new_or_loaded(nodes) do
    holders = Enum.filter(nodes, &stored?/1)
    sources = :erpc.multicall(holders, :mnesia, :table_info, [@table, :where_to_read], @timeout)
    # A new disk vouches for every replica, so none of them may be stale.
    loaded? = Enum.all?(holders, &({:ok, &1} in sources))
    current? = loaded? and __MODULE__.Heal.persisted?(holders, @table)
    if current?, do: :ok, else: {:error, :not_loaded}
  catch
    _kind, _unreachable -> {:error, :mnesia_not_started}
  end

  defp stored?(node), do: __MODULE__.Heal.stored?(node, @table)

  @doc """
  Changes a value: `{:ok, value}`, or `{:error, {:no_majority, table}}` on the minority side.
  After `:ok`, a majority has the value on disk. Inside a transaction of your own, call
  `Heal.confirm/1` after its commit.

  After `{:error, :unavailable}` the change may have been applied. `change` runs in another
  process, possibly more than once.
  """
  def update(key, change) when is_function(change, 1) do
    transaction = fn ->
      value =
        case :mnesia.read(@table, key, :write) do
          [{@table, ^key, value}] -> change.(value)
          [] -> change.(nil)
        end

      :mnesia.write({@table, key, value})
      value
    end

    # Never use a dirty write: the minority side accepts it, and loses it later.
    case run(transaction, &confirmed?/0) do
      {:atomic, value} -> {:ok, value}
      {:aborted, {error, [{_, _, _, _} | _] = stack}} -> :erlang.raise(:error, error, stack)
      {:aborted, {:no_exists, @table}} -> {:error, {:no_majority, @table}}
      {:aborted, reason} -> {:error, reason}
    end
  end

  @doc "`{:ok, value}`, or an error on the minority side and while Mnesia restarts."
  def get(key) do
    case run(fn -> :mnesia.read(@table, key) end, fn -> true end) do
      {:atomic, [{@table, ^key, value}]} -> {:ok, value}
      {:atomic, []} -> {:ok, nil}
      {:aborted, reason} -> {:error, reason}
    end
  end

  defp run(transaction, confirmed?) do
    commit = fn ->
      with {:atomic, _value} = result <- :mnesia.sync_transaction(transaction),
           do: if(confirmed?.(), do: result, else: {:aborted, :unavailable})
    end

    if :mnesia.is_transaction(), do: :mnesia.transaction(transaction), else: watch(commit)
  end

  # The replicas disagree for a moment when one joins or leaves.
  defp confirmed? do
    Enum.any?([0, 10, 100, 500, 2_000, 5_000], fn pause ->
      Process.sleep(pause)
      __MODULE__.Heal.confirm(@table)
    end)
  end

  # When Mnesia stops, as after a partition, a process in a transaction is killed or waits forever.
  defp watch(commit) do
    mnesia = Process.monitor(:mnesia_tm)
    {pid, worker} = spawn_monitor(fn -> exit({:done, commit.()}) end)

    result =
      receive do
        {:DOWN, ^worker, _, _, {:done, result}} -> result
        {:DOWN, monitor, _, _, _} when monitor in [worker, mnesia] -> {:aborted, :unavailable}
      after
        @timeout -> {:aborted, :unavailable}
      end

    Process.exit(pid, :kill)
    for monitor <- [worker, mnesia], do: Process.demonitor(monitor, [:flush])
    result
  end
end
