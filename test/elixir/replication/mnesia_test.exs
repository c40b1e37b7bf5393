defmodule MnesiaEditsTest do
  use ExUnit.Case, async: false

  import MyApp.PeerCluster, only: [call: 5, eventually!: 1]

  alias MyApp.PeerCluster

  setup do
    cluster = PeerCluster.start([:a, :b, :c])
    on_exit(fn -> PeerCluster.stop(cluster) end)
    %{cluster: cluster}
  end

  test "concurrent updates all count, and a minority cannot write", %{cluster: cluster} do
    [a, b, c] = nodes = cluster.nodes
    for node <- nodes, do: call(cluster, node, Application, :put_env, [:bank, :mnesia_nodes, nodes])
    assert call(cluster, a, Bank, :install, []) == :ok
    for node <- [b, c], do: :ok = call(cluster, node, :mnesia, :start, [])
    assert call(cluster, a, Bank, :create, []) == {:atomic, :ok}
    {:atomic, :ok} = call(cluster, a, :mnesia, :transaction, [&:mnesia.write/1, [{:accounts, 1, 0}]])

    for(node <- nodes, _ <- 1..25, do: node)
    |> Task.async_stream(
      fn node ->
        assert :ok = call(cluster, node, Bank, :deposit, [1, 1000])
        assert {:ok, _left} = call(cluster, node, Bank, :withdraw, [1, 100])
        assert :ok = call(cluster, node, Bank, :charge, [1, 10])
        assert {:atomic, :ok} = call(cluster, node, Bank, :refund, [1, 1])
      end,
      max_concurrency: 75,
      timeout: :infinity
    )
    |> Stream.run()

    reader = &:mnesia.read/2
    read = &call(cluster, &1, :mnesia, :transaction, [reader, [:accounts, 1]])
    for node <- nodes, do: assert(read.(node) == {:atomic, [{:accounts, 1, 75 * 891}]})

    cluster = PeerCluster.cut(cluster, [a, b], [c])
    running = &length(call(cluster, &1, :mnesia, :system_info, [:running_db_nodes]))
    eventually!(fn -> running.(a) == 2 and running.(c) == 1 end)
    assert call(cluster, a, Bank, :deposit, [1, 1]) == :ok
    assert call(cluster, c, Bank, :refund, [1, 1]) == {:aborted, {:no_majority, :accounts}}
  end

  test "a process of another node joins and leaves a group", %{cluster: cluster} do
    [a, b, _c] = cluster.nodes
    for node <- cluster.nodes, do: {:ok, _scope} = call(cluster, node, Bank, :start_groups, [])
    teller = call(cluster, b, :erlang, :spawn, [Process, :sleep, [:infinity]])
    :yes = call(cluster, b, :global, :register_name, [:teller, teller])
    eventually!(fn -> call(cluster, a, :global, :whereis_name, [:teller]) == teller end)
    members = fn -> call(cluster, a, :pg, :get_members, [Bank.Groups, :tellers]) end

    assert call(cluster, a, Bank, :enlist, []) == :ok
    eventually!(fn -> members.() == [teller] end)
    assert call(cluster, a, Bank, :dismiss, []) == :ok
    eventually!(fn -> members.() == [] end)
  end
end
