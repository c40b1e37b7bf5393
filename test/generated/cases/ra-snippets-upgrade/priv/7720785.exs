defmodule Shop.Raft do
  @moduledoc """
  A `:ra` cluster. Add this module to the supervision tree on every node, then call `form/0` once.

      config :ra, data_dir: ~c"/path/on/a/persistent/disk"
      config :shop, Shop.Raft, nodes: [:shop@a, :shop@b, :shop@c]

  Use three or five nodes with stable names and persistent disks. A member that loses its disk
  stays out until you remove it and add it again, with the snippets `ra-remove-member` and
  `ra-add-member`. A node that only leaves the configuration still counts towards the quorum.
  """

  alias __MODULE__.Machine

  @name :my_cluster

  def child_spec(_options), do: %{id: __MODULE__, start: {__MODULE__, :start, []}}

  @doc "Starts the `:ra` system and restarts this node's member from its log, if it has one."
  def start do
    # Without this setting, `:ra` would keep its log in the working directory.
    Application.fetch_env!(:ra, :data_dir)

    with :ok <- started(:ra_system.start_default()),
         :ok <- started(:ra.restart_server(:default, {@name, node()})) do
      :ignore
    else
      {:error, :name_not_registered} -> :ignore
      {:error, reason} -> {:error, reason}
    end
  end

  @doc "Forms the cluster. Call it once, on one node, when all nodes are running."
  def form do
    # A send on a full link blocks, whatever the call's timeout. So another local process sends.
    with :ok <- check_members(),
         {:badrpc, reason} <- :rpc.call(node(), :erlang, :apply, [&start_members/0, []], 30_000),
         do: {:error, reason}
  end

  defp start_members do
    machine = {:module, Machine, %{}}

    # Starting a member anew would discard its log, so check that none exists.
    case Enum.uniq(:erpc.multicall(nodes(), :ra_directory, :uid_of, [:default, @name], 5_000)) do
      [{:ok, :undefined}] -> saved(:ra.start_cluster(:default, @name, machine, servers()))
      replies -> {:error, {:already_formed_or_unreachable, replies}}
    end
  end

  @doc "Applies a command. After `{:unknown, reason}`, retry with the same request id."
  def command(request_id, command) do
    call = &:ra.process_command(&1, {:request, request_id, command}, 5_000)
    with {:error, reason} <- ask(servers(), call), do: {:unknown, reason}
  end

  @doc "A linearizable read. It needs a majority."
  def get(key) do
    call = &:ra.consistent_query(&1, {Machine, :get, [key]}, 5_000)
    with {:ok, {:query_failed, _reason} = failure} <- ask(servers(), call), do: {:error, failure}
  end

  @doc "The server ids of the configured nodes."
  def servers, do: for(node <- nodes(), do: {@name, node})

  # Asks this node, then the last known leader, so that a silent member does not slow every call.
  defp ask(servers, call) do
    last = Application.get_env(__MODULE__, :leader)

    List.wrap(servers)
    |> Enum.sort_by(fn {_name, member} -> {member != node(), member != last} end)
    |> Enum.reduce_while({:error, :no_servers}, fn server, _error ->
      # A send on a full link blocks, whatever the call's timeout. So another local process sends.
      case :rpc.call(node(), :erlang, :apply, [call, [server]], 5_000) do
        {:ok, reply, {_name, leader}} ->
          if leader != last, do: Application.put_env(__MODULE__, :leader, leader)
          {:halt, {:ok, reply}}

        {:timeout, _server} ->
          {:cont, {:error, :timeout}}

        {_error_or_badrpc, reason} ->
          {:cont, {:error, reason}}
      end
    end)
  end

  defp nodes, do: with([] <- named_nodes(), do: [node()])
  defp named_nodes, do: Application.fetch_env!(:shop, __MODULE__)[:nodes]

  # Without named members, each connected node would form its own group of one.
  defp check_members do
    case {named_nodes(), Node.list()} do
      {[], [_ | _]} -> {:error, {:members_not_named, "Set CLUSTER_NODES on every node."}}
      _named_or_alone -> :ok
    end
  end

  # `:ra` saves its list of members after a delay. A crash before that would lose the log.
  defp saved(formed) do
    replies = :erpc.multicall(nodes(), :dets, :sync, [:ra_directory_reverse], 5_000)
    if Enum.uniq(replies) == [{:ok, :ok}], do: formed, else: {:error, {:not_saved, replies}}
  end

  defp started({:ok, _pid}), do: :ok
  defp started({:error, {:already_started, _pid}}), do: :ok
  defp started(result), do: result
end

defmodule Shop.Raft.Machine do
  @moduledoc """
  A `:ra` state machine. `apply/3` runs on every member and again on replay, so it must be
  deterministic: no clock, randomness, messages or node name.
  """

  @behaviour :ra_machine

  # Append each new command's tag and tuple size. All members refuse a command that is not listed,
  # or whose deploy is unfinished. Never reorder, remove or change a deployed command: add another.
  @commands [{:put, 3}]

  @remembered_replies 10_000

  @impl true
  def init(_config), do: %{data: %{}, replies: %{}, older_replies: %{}}

  # A retried request gets its first reply and is not applied again.
  @impl true
  def apply(meta, {:request, id, command}, state) do
    with :error <- Map.fetch(state.replies, id),
         :error <- Map.fetch(state.older_replies, id),
         true <- enabled?(command, meta) do
      {data, reply} = handle_command(command, state.data)
      state = remember(%{state | data: data}, id, reply)
      # Lets `:ra` take a snapshot and truncate the log.
      {state, reply, [{:release_cursor, meta.index, state}]}
    else
      {:ok, reply} -> {state, reply}
      false -> {state, {:error, :unknown_command}}
    end
  catch
    # The command is in the log: raising would crash every member, and again on each replay.
    _kind, reason -> {state, {:error, {:invalid_command, reason}}}
  end

  # An unmatched command would crash every member, and again on each replay.
  def apply(_meta, _command, state), do: {state, {:error, :unknown_command}}

  @doc "A query. `:ra` appends the state to the arguments."
  def get(key, state), do: Map.get(state.data, key)

  defp handle_command({:put, key, value}, data), do: {Map.put(data, key, value), :ok}
  defp handle_command(_command, data), do: {data, {:error, :unknown_command}}

  defp remember(state, id, reply) when map_size(state.replies) >= @remembered_replies,
    do: %{state | replies: %{id => reply}, older_replies: state.replies}

  defp remember(state, id, reply), do: put_in(state.replies[id], reply)

  # Each entry of `@commands` is a version. A member with fewer entries than the cluster uses stops
  # applying the log, so a rollback must keep them.
  @impl true
  def version, do: length(@commands)

  @impl true
  def which_module(_version), do: __MODULE__

  # Version 0 is a log from before this machine had versions.
  defp enabled?(command, meta) do
    version = Map.get(meta, :machine_version, 0)
    version == 0 or shape(command) in Enum.take(@commands, version)
  end

  defp shape(command) when tuple_size(command) > 0, do: {elem(command, 0), tuple_size(command)}
  defp shape(%struct{}), do: struct
  defp shape(command), do: command

  # A query runs in the member's process, and must not crash it. Keep this part last: it makes each
  # public function above, other than a callback, return `{:query_failed, reason}` if it raises.
  @ra_callbacks Keyword.keys(:ra_machine.behaviour_info(:callbacks))

  for {name, arity} <- Module.definitions_in(__MODULE__, :def), name not in @ra_callbacks do
    arguments = Macro.generate_arguments(arity, __MODULE__)
    defoverridable [{name, arity}]

    def unquote(name)(unquote_splicing(arguments)) do
      super(unquote_splicing(arguments))
    catch
      _kind, reason -> {:query_failed, reason}
    end
  end

  # The VM calls this for a query that only newer nodes have, as during a deploy.
  @doc false
  def unquote(:"$handle_undefined_function")(name, _arguments),
    do: if(name in @ra_callbacks, do: :erlang.error(:undef), else: {:query_failed, :undef})
end
