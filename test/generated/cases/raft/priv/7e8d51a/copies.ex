defmodule Shop.Copies do
  @moduledoc """
  Values that three nodes write through Raft and all nodes read from local memory.

  `Shop.Copies.Raft` runs on those three. Every node keeps a copy and polls them for changes every
  second. While they are unreachable, it serves the last values it received.
  """

  use GenServer
  alias Shop.Copies.Raft

  @interval 1_000

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "Writes a value, from any node. Retry with the same id after `{:error, :unknown}`."
  def put(request_id, key, value), do: Raft.command(request_id, {:put, key, value})

  @doc "This node's copy of the value, or nil. `age/0` says how stale it can be."
  def get(key) do
    case :ets.lookup(__MODULE__, {:key, key}) do
      [{_key, value}] -> value
      [] -> nil
    end
  end

  @doc """
  Milliseconds since this copy was last confirmed, or `:infinity` before it is loaded. Take the node
  out of service when it is old.
  """
  def age do
    case :ets.lookup(__MODULE__, :seen) do
      [{:seen, at}] -> System.monotonic_time(:millisecond) - at
      [] -> :infinity
    end
  end

  @impl true
  def init(nil) do
    :ets.new(__MODULE__, [:named_table, read_concurrency: true])
    {:ok, 0, {:continue, :ask}}
  end

  @impl true
  def handle_continue(:ask, version) do
    Process.send_after(self(), :ask, @interval)

    case Raft.query(:since, [version]) do
      {:ok, {newest, changes}} ->
        now = System.monotonic_time(:millisecond)
        rows = for {key, value} <- changes, do: {{:key, key}, value}
        :ets.insert(__MODULE__, [{:seen, now} | rows])
        {:noreply, newest}

      {:error, :unknown} ->
        {:noreply, version}
    end
  end

  @impl true
  def handle_info(:ask, version), do: {:noreply, version, {:continue, :ask}}

  # Called by `Shop.Copies.Machine` on each of the three members. It must be deterministic: no
  # clock, random number, process or node name.

  @doc false
  def new, do: %{version: 0, values: %{}}

  @doc false
  def change({:put, key, value}, _now, %{version: version, values: values}) do
    {%{version: version + 1, values: Map.put(values, key, {version + 1, value})}, :ok}
  end

  @doc false
  def since(seen, %{version: version, values: values}) do
    {version, for({key, {changed, value}} <- values, changed > seen, do: {key, value})}
  end
end

defmodule Shop.Copies.Raft do
  @moduledoc """
  Runs `Shop.Copies` on three or five nodes with `:ra`: all of them apply the same commands in the
  same order.

  These nodes need stable names and persistent disks, as in a StatefulSet, because the log is tied
  to the name. When all are running, call `form/0` on one of them, only once. A node that lost its
  disk has lost its votes and log, and does not rejoin: call `replace/1` on another node.

  A group of one node, as in development and tests, forms itself.
  """

  require Logger

  @cluster :copies

  def child_spec(_options), do: %{id: __MODULE__, start: {__MODULE__, :start, []}}

  @doc false
  def start do
    case if(node() in nodes(), do: start_member(), else: :ok) do
      :ok ->
        :ignore

      {:error, {:already_started, _pid}} ->
        :ignore

      {:error, :name_not_registered} ->
        start_without_data(nodes())

      {:error, reason} ->
        {:error, reason}
    end
  end

  defp start_without_data([_this_node]), do: with({:ok, _started, []} <- form(), do: :ignore)

  defp start_without_data(_nodes) do
    Logger.warning("#{inspect(__MODULE__)} has no data here: call form/0 or replace/1, once")
    :ignore
  end

  # Starting the `:ra` application does not start a Ra system.
  defp start_member do
    # Without this setting, `:ra` would keep its log in the working directory.
    Application.fetch_env!(:ra, :data_dir)

    case :ra_system.start_default() do
      {:error, {:already_started, _pid}} -> :ra.restart_server(:default, server(node()))
      {:ok, _pid} -> :ra.restart_server(:default, server(node()))
      {:error, reason} -> {:error, reason}
    end
  end

  @doc "Starts the members for the first time."
  def form do
    case Enum.uniq(:erpc.multicall(nodes(), :ra_directory, :uid_of, [:default, @cluster], 5_000)) do
      [{:ok, :undefined}] -> :ra.start_cluster(:default, @cluster, machine(), servers())
      _other -> {:error, :formed_before_or_node_missing}
    end
  end

  @doc "Replaces a member that lost its disk with an empty one."
  def replace(node) do
    with {:ok, _reply, _leader} <- :ra.remove_member(servers() -- [server(node)], server(node)) do
      :ra.force_delete_server(:default, server(node))
      add(node)
    end
  end

  @doc "Makes a new node a member, one at a time. Add it to the configured nodes first."
  def add(node) do
    others = servers() -- [server(node)]

    with :ok <- :ra.start_server(:default, @cluster, server(node), machine(), others),
         {:ok, _reply, _leader} <- :ra.add_member(others, server(node)),
         do: :ok
  end

  @doc "Retries a command until a majority replies. Its id deduplicates it for an hour."
  def command(id, command, attempts \\ 5) do
    case :ra.process_command(servers(), {:once, id, command}, 1_000) do
      {:ok, reply, _leader} -> reply
      _unknown when attempts == 1 -> {:error, :unknown}
      _unknown -> Process.sleep(100) && command(id, command, attempts - 1)
    end
  end

  @doc "Queries the leader, which first confirms that it is still the leader."
  def query(function, arguments) do
    case :ra.consistent_query(servers(), {Shop.Copies.Machine, :read, [function, arguments]}) do
      {:ok, value, _leader} -> {:ok, value}
      _unknown -> {:error, :unknown}
    end
  end

  defp nodes, do: Application.fetch_env!(:shop, __MODULE__)[:nodes]
  defp server(node), do: {@cluster, node}
  defp servers, do: Enum.map(nodes(), &server/1)
  defp machine, do: {:module, Shop.Copies.Machine, %{}}
end

defmodule Shop.Copies.Machine do
  @moduledoc """
  Applies the commands of `Shop.Copies` on each member of a Raft group, and deduplicates them: for
  an hour, a retried command gets its first reply. A different command with the same id is
  rejected with `{:error, :id_reused}`.
  """

  @behaviour :ra_machine

  @remembered :timer.hours(1)

  @impl true
  def init(_config), do: %{data: Shop.Copies.new(), recent: %{}, older: %{}, since: 0}

  @impl true
  def apply(%{index: index, system_time: now}, {:once, id, command}, state) do
    state = forget(state, now)
    hash = :erlang.phash2(command, 4_294_967_296)

    case state.recent[id] || state.older[id] do
      {^hash, reply} ->
        {state, reply}

      {_other_hash, _reply} ->
        {state, {:error, :id_reused}}

      nil ->
        {data, reply} = Shop.Copies.change(command, now, state.data)
        state = put_in(%{state | data: data}.recent[id], {hash, reply})
        # Lets `:ra` periodically take a snapshot and truncate the log.
        {state, reply, {:release_cursor, index, state}}
    end
  rescue
    FunctionClauseError -> {state, {:error, :unknown_command}}
    # The command is in the log: raising would crash every member, and again after each restart.
    error -> {state, {:error, {:invalid_command, error.__struct__}}}
  end

  # An unmatched command would crash every member, and again after each restart.
  def apply(_meta, _unknown, state), do: {state, {:error, :unknown_command}}

  # The leader's timestamp is part of the command, so all members expire the same ids.
  defp forget(%{since: since} = state, now) when abs(now - since) > @remembered,
    do: %{state | recent: %{}, older: state.recent, since: now}

  defp forget(state, _now), do: state

  @doc "A query: it runs on the member that holds the state."
  def read(function, arguments, state),
    do: Kernel.apply(Shop.Copies, function, arguments ++ [state.data])
end
