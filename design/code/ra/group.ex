defmodule MyApp.Thing.Group do
  @moduledoc """
  Calls one Raft group and changes its members, always with a deadline.

  A group is its name and the nodes on which to look for its members.
  """

  alias MyApp.Thing.Machine

  @type t :: {atom, [node]}

  @machine {:module, Machine, %{}}
  @attempt 1_500
  @patience 20_000

  # Only for a group that still has a member on machine version 0, which skips unknown commands:
  # the names and sizes of those that it knows. Others fail until every member is upgraded.
  @version_0 [clean: 2, close: 3, deliver: 3, leave: 2, put: 3, put: 4] ++
               [release: 3, reserve: 4, revoke: 3, take: 2, take: 3]

  @doc "Restarts this node's member from its log."
  @spec start(atom) :: :ok | {:error, term}
  def start(name) do
    # Without this setting, `:ra` would keep its log in the working directory.
    Application.fetch_env!(:ra, :data_dir)

    # Starting the `:ra` application does not start a Ra system.
    with :ok <- started(:ra_system.start_default()), do: restart({name, node()})
  end

  defp restart(server), do: started(:ra.restart_server(:default, server))

  defp started({:ok, _pid}), do: :ok
  defp started({:error, {:already_started, _pid}}), do: :ok
  defp started(result), do: result

  @doc "Starts the first members, unless one of the nodes has ever run the group."
  @spec form(t, [node]) :: {:ok, list, list} | {:error, term}
  def form({name, nodes} = group, members) do
    within(@patience, fn ->
      logs = :erpc.multicall(nodes, :ra_directory, :uid_of, [:default, name], 5_000)
      servers = for node <- members, do: {name, node}

      if Enum.uniq(logs) == [{:ok, :undefined}] do
        with {:ok, _all, []} = formed <- :ra.start_cluster(:default, name, @machine, servers) do
          save(members)
          # Waits until the members agree on a machine version. `change/3` need not know this.
          command(group, {Machine, :repeatable, :formed}, :formed, 6)
          formed
        end
      else
        {:error, :formed_before_or_node_missing}
      end
    end)
  end

  # `:ra` saves its list of members after a delay. A crash before that would lose the log.
  defp save(nodes) do
    _saved = :erpc.multicall(nodes, :dets, :sync, [:ra_directory_reverse], 5_000)
    :ok
  end

  @doc "The command's reply, or `{:error, :unknown}` after 1.5 seconds for each attempt."
  @spec command(t, term, term, pos_integer) :: term
  def command(group, id, command, attempts) do
    tries = :atomics.new(1, [])

    on_leader(group, attempts * @attempt, fn leader, upgraded? ->
      # An earlier try may still arrive, and must then get the same reply.
      retry? = :atomics.add_get(tries, 1, 1) > 1
      result = submit(leader, upgraded?, if(retry?, do: remembered(id), else: id), command)
      if retry? and forgotten?(result), do: {:ok, {:error, :unknown}}, else: result
    end)
  end

  # A leader with older code forgets a command that raised, so an earlier try can still apply.
  @spec forgotten?(term) :: boolean
  defp forgotten?({:ok, {:error, {:invalid_command, _reason}}}), do: true
  defp forgotten?(result), do: result == {:ok, {:error, :unknown_command}}

  defp remembered(id), do: with({Machine, :repeatable, unique} <- id, do: unique)

  defp submit(leader, true = _upgraded?, id, command) do
    case :ra.aux_command(leader, {:try, id, command, self()}) do
      :ok -> receive do: ({:ra_event, _leader, {:applied, [{0, result}]}} -> result)
      :behind -> hand_over(leader)
      _not_leader -> :retry
    end
  end

  defp submit(leader, false, id, command) do
    # On version 0, each member recognises a retry by itself, so all must remember the same ids.
    id = remembered(id)

    with true <- is_tuple(command) and {elem(command, 0), tuple_size(command)} in @version_0,
         {:ok, reply, _leader} <- :ra.process_command(leader, {:once, id, command}, @attempt),
         do: {:ok, reply}
  end

  @doc "The query's result, or `{:error, :unknown}` after 7.5 seconds."
  @spec query(t, atom, list) :: {:ok, term} | {:error, term}
  def query(group, function, arguments) do
    on_leader(group, 7_500, 5_000, fn leader, _upgraded? ->
      case :ra.consistent_query(leader, {Machine, :read, [function, arguments]}) do
        {:ok, {Machine, :behind}, leader} -> hand_over(leader)
        {:ok, {Machine, reason}, _leader} -> {:ok, {:error, reason}}
        {:ok, value, ^leader} -> {:ok, {:ok, value}}
        _unknown_or_new_leader -> :retry
      end
    end)
  end

  @doc "The nodes that vote."
  @spec members(t) :: {:ok, [node]} | {:error, term}
  def members(group) do
    on_confirmed_leader(group, fn leader ->
      with {:ok, servers, _leader} <- :ra.members(leader),
           do: {:ok, {:ok, Keyword.values(servers)}}
    end)
  end

  @doc "Starts a member on the node, and waits until the group has committed its addition."
  @spec add(t, node) :: :ok | {:error, term}
  def add({name, _nodes} = group, node) do
    with {:ok, members} <- members(group),
         :ok <- within(@patience, fn -> prepare({name, node}, members) end) do
      # `:ra` replies before a change commits, and refuses to look at another until it has.
      on_confirmed_leader(group, fn leader ->
        :ra.add_member(leader, {name, node}) == {:error, :already_member} && {:ok, :ok}
      end)
    end
  end

  defp prepare({name, node} = server, members) do
    case {restart(server), node in members} do
      # It has forgotten its votes, so it must leave the group before it starts again.
      {{:error, :name_not_registered}, true} ->
        {:error, :lost_its_disk}

      {{:error, :name_not_registered}, false} ->
        servers = Enum.map(members, &{name, &1})
        with :ok <- :ra.start_server(:default, name, server, @machine, servers), do: save([node])

      {:ok, false} ->
        alone? = match?({:ok, [^server], _leader}, :ra.members({:local, server}))
        if alone?, do: {:error, :has_its_own_group}, else: :ok

      {result, _member?} ->
        result
    end
  end

  @doc "Commits a member's removal, and only then deletes its log, if its node answers."
  @spec remove(t, node) :: :ok | {:error, term}
  def remove({name, _nodes} = group, node) do
    with :ok <- on_confirmed_leader(group, &leave(&1, {name, node})) do
      within(5_000, fn -> :ra.force_delete_server(:default, {name, node}) end)
      :ok
    end
  end

  defp leave(leader, leader), do: hand_over(leader)

  defp leave(leader, server),
    do: :ra.remove_member(leader, server) == {:error, :not_member} && {:ok, :ok}

  defp hand_over(leader) do
    with {:ok, [_, _ | _] = servers, ^leader} <- :ra.members(leader),
         do: :ra.transfer_leadership(leader, Enum.random(servers -- [leader]))

    :retry
  end

  defp on_confirmed_leader({name, _nodes} = group, call) do
    remember(name, nil)
    on_leader(group, @patience, fn leader, _upgraded? -> call.(leader) end)
  end

  # Repeats `call` until it returns `{:ok, result}`. Each try may take `limit` milliseconds.
  defp on_leader(group, timeout, limit \\ @attempt, call),
    do: retry(group, System.monotonic_time(:millisecond) + timeout, limit, call, 5)

  defp retry({name, _nodes} = group, deadline, limit, call, pause) do
    with {:ok, {leader, upgraded?}} <- leader(group, left(deadline, @attempt)),
         {:ok, result} <- first([fn -> call.(leader, upgraded?) end], left(deadline, limit)) do
      if upgraded?, do: remember(name, elem(leader, 1))
      result
    else
      :error ->
        remember(name, nil)
        Process.sleep(left(deadline, pause))

        if left(deadline, limit) > 0,
          do: retry(group, deadline, limit, call, min(pause * 2, 200)),
          else: {:error, :unknown}
    end
  end

  defp left(deadline, limit),
    do: min(max(deadline - System.monotonic_time(:millisecond), 0), limit)

  # Replacing an atom in `:persistent_term` causes no global garbage collection.
  defp remember(name, node), do: :persistent_term.put({__MODULE__, name}, node)

  # Without a known leader, asks all nodes at once, so that a silent one delays nothing.
  defp leader({name, nodes}, timeout) do
    known = :persistent_term.get({__MODULE__, name}, nil)

    if known && :ra_leaderboard.lookup_leader(name) in [:undefined, {name, known}],
      do: {:ok, {{name, known}, true}},
      else: first(for(node <- nodes, do: fn -> ask({name, node}) end), timeout)
  end

  defp ask(server) do
    with {:ok, upgraded?, leader} <- :ra.consistent_query(server, {:maps, :is_key, [:backlog]}),
         do: {:ok, {leader, upgraded?}}
  end

  defp within(timeout, call) do
    case first([fn -> {:ok, call.()} end], timeout) do
      {:ok, result} -> result
      :error -> {:error, :unknown}
    end
  end

  # The first `{:ok, _}` of the calls. A send on a full link suspends its process, whatever the
  # call's timeout, so each runs in its own. The caller gets no exit signal and no late reply.
  defp first(calls, timeout) do
    {_pid, monitor} =
      spawn_monitor(fn ->
        Process.flag(:trap_exit, true)
        Process.send_after(self(), :deadline, timeout)
        for call <- calls, do: spawn_link(fn -> exit(call.()) end)
        exit(await(length(calls)))
      end)

    receive do: ({:DOWN, ^monitor, :process, _pid, result} -> result)
  end

  defp await(0), do: :error

  defp await(count) do
    receive do
      {:EXIT, _pid, {:ok, result}} -> {:ok, result}
      {:EXIT, _pid, _failed} -> await(count - 1)
      :deadline -> :error
    end
  end
end
