defmodule Shop.Keys do
  @moduledoc """
  A key-value store sharded over many Raft groups: a majority of three nodes commits each key's
  changes.

  Every value has a version. `put/4` takes the version that was read, and is rejected if another
  write came first, so that no update is lost. There are no multi-key transactions.

  `request_id` is an idempotency key. `{:error, :unknown}` means that no majority replied in time,
  and the command may still commit. Retry with the same id, and it is applied once. The same id
  with a different change returns `{:error, :id_reused}` in the same group.
  """

  alias Shop.Keys.Raft

  @doc """
  Compare-and-set (version 0 for a new key): `{:ok, version}` or `{:error, {:changed, version}}`.
  """
  def put(request_id, key, version, value),
    do: Raft.command(key, request_id, {:put, key, version, value})

  @doc "`{:ok, {version, value}}`, with version 0 for a key that was never written."
  def fetch(key), do: Raft.query(key, :read, [key])

  # Called by `Shop.Keys.Machine` on each member. It must be deterministic: no clock, random
  # number, process or node name.

  @doc false
  def new, do: %{}

  @doc false
  def change({:put, key, seen, value}, _now, state) do
    case read(key, state) do
      {^seen, _old} -> {Map.put(state, key, {seen + 1, value}), {:ok, seen + 1}}
      {version, _newer} -> {state, {:error, {:changed, version}}}
    end
  end

  @doc false
  def read(key, state), do: Map.get(state, key, {0, nil})
end

defmodule Shop.Keys.Raft do
  @moduledoc """
  Many Raft groups with `:ra`, each on three of the nodes: the key selects the group.

  These nodes need stable names and persistent disks, as in a StatefulSet. When all are running,
  call `form/0` on one of them, only once. Never change the number of groups after that.

  On a single node, as in development and tests, the groups form themselves.
  """

  require Logger

  @groups 64
  @members 3

  def child_spec(_options), do: %{id: __MODULE__, start: {__MODULE__, :start, []}}

  @doc false
  def start do
    # Without this setting, `:ra` would keep its log in the working directory.
    Application.fetch_env!(:ra, :data_dir)
    # Starting the `:ra` application does not start a Ra system. It may already be running.
    :ra_system.start_default()
    if nodes() == [node()], do: form()
    for group <- groups(), node() in nodes_of(group), do: continue(server(group, node()))
    :ignore
  end

  defp continue(server) do
    case :ra.restart_server(:default, server) do
      :ok -> :ok
      {:error, {:already_started, _pid}} -> :ok
      {:error, reason} -> Logger.warning("#{inspect(server)} does not run: #{inspect(reason)}")
    end
  end

  @doc "Starts all groups for the first time, and returns those that failed: `[]` on success."
  def form do
    for group <- groups(), not formed?(group), do: group
  end

  # Only if no member has ever run: one that lost its disk must not form the group again.
  defp formed?(group) do
    arguments = [:default, group]
    members = :erpc.multicall(nodes_of(group), :ra_directory, :uid_of, arguments, 5_000)
    machine = {:module, Shop.Keys.Machine, %{}}

    Enum.uniq(members) == [{:ok, :undefined}] and
      match?({:ok, _all, []}, :ra.start_cluster(:default, group, machine, servers(group)))
  end

  @doc "Retries a command on the key's group until a majority of that group replies."
  def command(key, id, command, attempts \\ 5) do
    case :ra.process_command(servers(group_of(key)), {:once, id, command}, 1_000) do
      {:ok, reply, _leader} -> reply
      _unknown when attempts == 1 -> {:error, :unknown}
      _unknown -> Process.sleep(100) && command(key, id, command, attempts - 1)
    end
  end

  @doc "Queries the leader of the key's group, which first confirms that it is still the leader."
  def query(key, function, arguments) do
    query = {Shop.Keys.Machine, :read, [function, arguments]}

    case :ra.consistent_query(servers(group_of(key)), query) do
      {:ok, value, _leader} -> {:ok, value}
      _unknown -> {:error, :unknown}
    end
  end

  defp nodes, do: Application.fetch_env!(:shop, __MODULE__)[:nodes]
  defp groups, do: for(i <- 0..(@groups - 1), do: :"keys_#{i}")
  defp group_of(key), do: :"keys_#{:erlang.phash2(key, @groups)}"
  defp server(group, node), do: {group, node}
  defp servers(group), do: for(node <- nodes_of(group), do: server(group, node))

  # Always the same three, whichever nodes are up: changing the node list requires moving members.
  defp nodes_of(group) do
    nodes()
    |> Enum.sort_by(&:erlang.phash2({group, &1}))
    |> Enum.take(@members)
  end
end

defmodule Shop.Keys.Machine do
  @moduledoc """
  Applies the commands of `Shop.Keys` on each member of a Raft group, and deduplicates them: for
  an hour, a retried command gets its first reply. A different command with the same id is
  rejected with `{:error, :id_reused}`.
  """

  @behaviour :ra_machine

  @remembered :timer.hours(1)

  @impl true
  def init(_config), do: %{data: Shop.Keys.new(), recent: %{}, older: %{}, since: 0}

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
        {data, reply} = Shop.Keys.change(command, now, state.data)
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
    do: Kernel.apply(Shop.Keys, function, arguments ++ [state.data])
end
