defmodule Netsplit.Drill.Libraries do
  @moduledoc """
  Reads this node's registered names, leaders and membership views from clustering libraries.
  Prefers their ETS tables, because their APIs may call other nodes or block on a hung process.
  """

  @compile {:no_warn_undefined, Phoenix.Tracker.State}

  alias Netsplit.Drill.Text

  @type fact ::
          {:name, atom, String.t(), pid | String.t()}
          | {:view, atom, String.t(), [String.t()]}
          | {:tooling, String.t()}

  @oban_peers [Oban.Peers.Database, Oban.Peers.Postgres, Oban.Peers.Global]

  @doc """
  Returns the names and views that can be read without blocking. `processes` lists this node's
  processes with their modules.
  """
  @spec read([{pid, module}]) :: [fact]
  def read(processes) do
    Enum.concat([
      global_names(),
      Enum.flat_map(registered_names(processes, Horde.RegistryImpl), &horde_registry_facts/1),
      Enum.flat_map(registered_names(processes, :pg), &pg_views/1),
      Enum.flat_map(ets_rows(:syn_table_names), &syn_facts/1),
      swarm_names(),
      mnesia_views(),
      Enum.flat_map(ets_rows(:ra_leaderboard), &ra_facts/1)
    ])
  end

  @doc """
  Returns `{description, function}` for each fact that needs a call to a library's process, and so
  may block.
  """
  @spec blocking_queries([{pid, module}]) :: [{String.t(), function}]
  def blocking_queries(processes) do
    supervisors =
      for name <- registered_names(processes, Horde.DynamicSupervisorImpl) do
        {"the members of #{inspect(name)}",
         fn -> [horde_members(name, call_server(name, :members))] end}
      end

    trackers =
      for name <- registered_names(processes, Phoenix.Tracker.Shard),
          do: {"the tracker #{inspect(name)}", fn -> tracker_views(name) end}

    peers =
      for {pid, module} <- processes,
          module in @oban_peers,
          do: {"Oban's leader", fn -> oban_leader(pid) end}

    supervisors ++ trackers ++ peers
  end

  defp global_names do
    for name <- :global.registered_names(), pid <- [:global.whereis_name(name)], is_pid(pid) do
      if Netsplit.Drill.Tooling.name?(name),
        do: {:tooling, Text.name(name)},
        else: {:name, :global, Text.name(name), pid}
    end
  end

  # Skip keys owned by non-members, as `Horde.Registry.lookup/2` does.
  defp horde_registry_facts(registry) do
    members = for {member, _} <- ets_rows(:"members_#{registry}"), do: member

    names =
      for {key, member, {pid, _value}} <- ets_rows(:"keys_#{registry}"),
          member in members,
          do: {:name, :horde, Text.name({registry, key}), pid}

    [horde_members(registry, members) | names]
  end

  defp horde_members(name, members), do: {:view, :horde, inspect(name), node_labels(members)}

  defp pg_views(scope) do
    for {group, [_ | _] = members, _local} <- ets_rows(scope),
        do: {:view, :pg, Text.name({scope, group}), Enum.map(members, &Text.pid/1)}
  end

  defp syn_facts({{:syn_registry_by_name, scope}, table}),
    do:
      for(
        row <- ets_rows(table),
        do: {:name, :syn, Text.name({scope, elem(row, 0)}), elem(row, 1)}
      )

  defp syn_facts({{:syn_pg_by_name, scope}, table}) do
    groups =
      Enum.group_by(ets_rows(table), &elem(elem(&1, 0), 0), &Text.pid(elem(elem(&1, 0), 1)))

    for {group, members} <- groups, do: {:view, :pg, Text.name({scope, group}), members}
  end

  defp syn_facts(_other), do: []

  defp swarm_names do
    for {:entry, name, pid, _monitor, _meta, _clock} <- ets_rows(:swarm_registry),
        do: {:name, :swarm, Text.name(name), pid}
  end

  # While Mnesia is not running, `:mnesia.system_info/1` would call the other nodes.
  defp mnesia_views do
    for {_, :running} <- ets_rows(:mnesia_gvar, :mnesia_status),
        {_, nodes} <- ets_rows(:mnesia_gvar, {:current, :db_nodes}),
        do: {:view, :mnesia, "running_db_nodes", Enum.map(nodes, &Text.node_label/1)}
  end

  defp ra_facts({cluster, _leader, members}) do
    leaders =
      for {server, node} when node == node() <- members,
          state <- ets_rows(:ra_state, server),
          elem(state, 1) == :leader,
          pid = Process.whereis(server),
          do: {:name, :ra, Text.name(cluster), pid}

    [{:view, :ra, Text.name(cluster), node_labels(members)} | leaders]
  end

  defp tracker_views(shard) do
    members =
      for {{topic, pid, key}, _meta, _tag} <-
            Phoenix.Tracker.State.online_list(call_server(shard, {:list, nil})),
          do: "#{Text.name({topic, key})} #{Text.pid(pid)}"

    [{:view, :tracker, inspect(shard), members}]
  end

  defp oban_leader(peer) do
    case :sys.get_state(peer, :infinity) do
      %{leader?: true, conf: %{name: name}} -> [{:name, :oban, Text.name(name), peer}]
      _follower -> []
    end
  end

  defp call_server(name, request), do: GenServer.call(name, request, :infinity)
  defp node_labels(servers), do: for({_name, node} <- servers, do: Text.node_label(node))

  defp registered_names(processes, module) do
    for {pid, ^module} <- processes,
        {:registered_name, name} when is_atom(name) <- [Process.info(pid, :registered_name)],
        do: name
  end

  defp ets_rows(table), do: read_table(table, &:ets.tab2list/1)
  defp ets_rows(table, key), do: read_table(table, &:ets.lookup(&1, key))

  # A table is absent while its library is not running, and may go at any time.
  defp read_table(table, read) do
    if :ets.whereis(table) == :undefined, do: [], else: read.(table)
  rescue
    ArgumentError -> []
  end
end
