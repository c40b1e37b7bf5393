defmodule Shop.Thing do
  @moduledoc """
  Values in Mnesia that only a majority of the nodes may change.

  These nodes need stable names and persistent disks, as in a StatefulSet. Call `form/0` only
  once, on one node, when all are running. List `:mnesia` under `extra_applications`.
  Add this module to the supervision tree, and `Shop.Thing.Heal` after it.
  """

  @table :thing
  @timeout 15_000

  def child_spec(_options), do: %{id: __MODULE__, start: {__MODULE__, :start, []}}

  # A single node, as in development and tests, has no other nodes to wait for.
  @doc false
  def start do
    # Without this setting, Mnesia would keep its data in the working directory.
    Application.fetch_env!(:mnesia, :dir)

    if Application.fetch_env!(:shop, :mnesia_nodes) == [node()] do
      _ok_or_formed_before = form()
      :ok = :mnesia.wait_for_tables([@table], 60_000)
    end

    :ignore
  end

  @doc "Creates the schema and the table on the configured nodes: `:ok` or `{:error, reason}`."
  def form do
    nodes = Application.fetch_env!(:shop, :mnesia_nodes)
    options = [attributes: [:key, :value], disc_copies: nodes, majority: true]

    with [{:ok, :ok}] <- Enum.uniq(:erpc.multicall(nodes, :mnesia, :start, [], 30_000)),
         {:ok, _joined} <- :mnesia.change_config(:extra_db_nodes, nodes -- [node()]),
         # Mnesia starts with its schema in memory. If this fails, so does the next step.
         Enum.each(nodes, &:mnesia.change_table_copy_type(:schema, &1, :disc_copies)),
         {:atomic, :ok} <- :mnesia.create_table(@table, options) do
      :ok
    else
      {_aborted_or_error, reason} -> {:error, reason}
      _not_everywhere -> {:error, :mnesia_not_started}
    end
  end

  @doc """
  Changes a value: `{:ok, value}`, or `{:error, {:no_majority, table}}` on the minority side.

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
    case run(transaction) do
      {:atomic, value} -> {:ok, value}
      {:aborted, {error, [{_, _, _, _} | _] = stack}} -> :erlang.raise(:error, error, stack)
      {:aborted, reason} -> {:error, reason}
    end
  end

  @doc "`{:ok, value}`, or an error while Mnesia restarts. It may be stale on the minority side."
  def get(key) do
    case run(fn -> :mnesia.read(@table, key) end) do
      {:atomic, [{@table, ^key, value}]} -> {:ok, value}
      {:atomic, []} -> {:ok, nil}
      {:aborted, reason} -> {:error, reason}
    end
  end

  defp run(transaction) do
    if :mnesia.is_transaction(), do: :mnesia.transaction(transaction), else: watch(transaction)
  end

  # When Mnesia stops, as after a partition, a process in a transaction is killed or waits forever.
  defp watch(transaction) do
    mnesia = Process.monitor(:mnesia_tm)
    {pid, worker} = spawn_monitor(fn -> exit({:done, :mnesia.transaction(transaction)}) end)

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

defmodule Shop.Thing.Heal do
  @moduledoc """
  Recovers Mnesia after a partition, which it does not do itself: the minority discards its data
  and reloads everything from the majority.

  For tables with `majority: true`, where only the larger side can have written.
  """

  use GenServer
  require Logger

  @tables [:thing]

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @impl true
  def init(nil) do
    :ok = :mnesia.start()
    {:ok, _node} = :mnesia.subscribe(:system)
    {:ok, nil}
  end

  @impl true
  def handle_info({:mnesia_system_event, {:inconsistent_database, context, node}}, nil) do
    Logger.error("Mnesia was partitioned from #{node} (#{context})")
    # One at a time: two sides that load from each other would deadlock.
    :global.trans({__MODULE__, self()}, fn -> if behind?(node), do: load_from(node) end)
    {:noreply, nil}
  end

  def handle_info(_other, nil), do: {:noreply, nil}

  # Both sides run this. Once one has loaded from the other they are connected, and nothing is
  # left to do. If the sides are equal in size, the one whose node sorts first keeps its data.
  defp behind?(other) do
    mine = :mnesia.system_info(:running_db_nodes)
    theirs = :erpc.call(other, :mnesia, :system_info, [:running_db_nodes], 5_000)
    other not in mine and {length(mine), other} < {length(theirs), node()}
  catch
    # The node is unreachable again. Another event arrives when it reconnects.
    :error, {:erpc, _reason} -> false
  end

  defp load_from(node) do
    :stopped = :mnesia.stop()
    for table <- @tables, do: :ok = :mnesia.set_master_nodes(table, [node])
    :ok = :mnesia.start()
    {:ok, _node} = :mnesia.subscribe(:system)
    :ok = :mnesia.wait_for_tables(@tables, 60_000)
    for table <- @tables, do: :ok = :mnesia.set_master_nodes(table, [])
  end
end
