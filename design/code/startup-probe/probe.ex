defmodule MyApp.StartupProbe do
  @moduledoc """
  Holds a deploy until this node is back. Before it stops the next node, let it wait for:

      bin/RELEASE rpc "MyApp.StartupProbe.check!()"

  Do not use it as a readiness or liveness probe: every node would fail without a majority.
  """

  @doc """
  Returns `:ok` once the application runs, and this node's member of each store has caught up.
  Until then it raises or exits. Before a store is formed, it does not wait for that store.

  A member that has lost its disk fails until you restore it, if a connected peer knows of it.
  """
  @spec check!() :: :ok
  def check! do
    true = List.keymember?(Application.started_applications(), :my_app, 0)
    check_raft!()
    check_mnesia!()
    :ok
  end

  # The peers know of a member that has lost its disk. Khepri runs on `:ra`, in a system of its own.
  defp check_raft! do
    systems = Enum.filter([:default, :khepri], &is_map(:ra_system.fetch(&1)))
    stored = for system <- systems, {name, _} <- :ra_directory.list_registered(system), do: name
    views = :erpc.multicall(Node.list(), :ra_leaderboard, :overview, [], 2_000)
    known = for {:ok, groups} <- views, {_, _, members} <- groups, member <- members, do: member
    expected = for {name, at} <- known, at == node(), do: name

    commits =
      for name <- Enum.uniq(stored ++ expected) do
        {:ok, _, leader} = :ra.consistent_query({name, node()}, {:erlang, :is_map, []})
        {name, :ra.key_metrics(leader).commit_index}
      end

    # A follower learns of a commit a moment after its leader.
    Process.sleep(500)
    for {name, index} <- commits, do: true = :ra.key_metrics({name, node()}).last_applied >= index

    # `:ra` also counts a command as applied that a generated `Machine` has put into its backlog.
    # A member whose code cannot apply its log fails until you deploy code that can.
    backlog? = &match?(%{older: _, stale: _, backlog: queue} when queue != {[], []}, &1)

    for {name, _index} <- commits do
      server = {name, node()}
      {:ok, {_at, waiting?}, _leader} = :ra.local_query(server, backlog?)

      # A backlog from a snapshot may be one that this code can apply. Any query tells.
      if waiting? do
        {:ok, %{effective_machine_module: machine}, _server} = :ra.member_overview(server)
        {:ok, {_at, answer}, _leader} = :ra.local_query(server, &machine.read(:new, [], &1))
        if answer == {machine, :behind}, do: raise("#{name} cannot apply its log with this code")
      end
    end
  end

  # The peers know of a replica that has lost its disk.
  defp check_mnesia! do
    views = :erpc.multicall(Node.list(), :mnesia, :system_info, [:db_nodes], 2_000)
    expected = for {:ok, nodes} <- views, member <- nodes, do: member

    if :mnesia.system_info(:use_dir) or node() in expected do
      [_schema, _ | _] = tables = :mnesia.system_info(:local_tables)
      for table <- tables, do: true = :mnesia.table_info(table, :where_to_read) == node()
    end
  end
end
