defmodule Snippets.RaTest do
  @moduledoc "Every `Shop` module is made of expanded snippets, and so is config/runtime.exs."

  use ExUnit.Case, async: false
  import Shop.PeerCluster, only: [call: 5, eventually!: 1]
  alias Shop.PeerCluster

  setup do
    directory = Path.expand("ra-#{System.unique_integer([:positive])}")
    System.put_env("RA_DATA_DIR", directory)
    System.put_env("CLUSTER_NODES", "n2@127.0.0.2,n3@127.0.0.3,n4@127.0.0.4")
    env = Config.Reader.read!("config/runtime.exs", env: :prod)
    cluster = PeerCluster.start([:n2, :n3, :n4], apps: [:ra], env: env)
    on_exit(fn -> PeerCluster.stop(cluster) end)
    %{cluster: cluster}
  end

  defp supervise(cluster, node, child) do
    assert {:ok, _pid} =
             call(cluster, node, Supervisor, :start_link, [[child], [strategy: :one_for_one]])
  end

  defp members(cluster, node, name) do
    case call(cluster, node, :ra, :members, [{name, node}]) do
      {:ok, members, _leader} -> members |> Enum.map(&elem(&1, 1)) |> Enum.sort()
      _no_leader -> nil
    end
  end

  defp local_value(cluster, node, module, name, key),
    do: call(cluster, node, module, :get_stale, [{name, node}, key])

  test "ra-cluster forms, replicates, grows, and survives a partition and a restart", context do
    %{cluster: %{nodes: [a, b, c]} = cluster} = context
    raft = &call(cluster, &1, Shop.Raft, &2, &3)
    for node <- cluster.nodes, do: supervise(cluster, node, Shop.Raft)
    assert {:unknown, {:noproc, hint}} = raft.(a, :command, ["1", {:put, :seat, 1}])
    assert hint =~ "may not be formed"
    assert {:error, {:noproc, ^hint}} = raft.(a, :get, [:seat])
    assert {:ok, [_, _, _], []} = raft.(a, :form, [])
    assert members(cluster, b, :orders) == [a, b, c]

    assert {:ok, :ok} = raft.(a, :command, ["1", {:put, :seat, 1}])
    assert {:ok, :ok} = raft.(b, :command, ["2", {:put, :seat, 2}])
    # A retry of the first request must not overwrite the second.
    assert {:ok, :ok} = raft.(c, :command, ["1", {:put, :seat, 1}])
    assert {:ok, {:error, :unknown_command}} = raft.(c, :command, ["3", :nonsense])
    assert {:error, {:already_formed_or_unreachable, _}} = raft.(b, :form, [])
    for node <- cluster.nodes, do: assert({:ok, 2} = raft.(node, :get, [:seat]))

    split = PeerCluster.cut(cluster, [c], [a, b])
    eventually!(fn -> raft.(a, :command, ["4", {:put, :seat, 4}]) == {:ok, :ok} end)
    assert {:error, _reason} = raft.(c, :get, [:seat])
    assert {:ok, 2} = local_value(cluster, c, Shop.Raft, :orders, :seat)

    cluster = split |> PeerCluster.heal() |> PeerCluster.kill(c) |> PeerCluster.restart(c)
    cluster = PeerCluster.add(cluster, :n5)
    on_exit(fn -> PeerCluster.stop(cluster) end)
    d = List.last(cluster.nodes)
    for node <- [c, d], do: supervise(cluster, node, Shop.Raft)
    assert :ok = raft.(a, :add_member, [raft.(a, :servers, []), d])
    assert members(cluster, a, :orders) == [a, b, c, d]

    for node <- [c, d],
        do:
          eventually!(fn -> local_value(cluster, node, Shop.Raft, :orders, :seat) == {:ok, 4} end)
  end

  test "the function snippets form a cluster, and add and remove a member", %{cluster: cluster} do
    cluster = PeerCluster.add(cluster, :n5)
    on_exit(fn -> PeerCluster.stop(cluster) end)
    [a, b, c, d] = cluster.nodes
    store = &call(cluster, &1, Shop.Store, &2, &3)
    servers = store.(a, :servers, [])

    assert {:ok, [_, _, _], []} = store.(a, :start_cluster, [])
    assert {:error, {:already_formed_or_unreachable, _}} = store.(b, :start_cluster, [])
    assert {:ok, :ok} = store.(b, :command, [servers, "1", {:put, :seat, 1}])
    assert {:ok, 1} = store.(d, :get, [servers, :seat])

    # After a try without a reply, a refusal that the machine forgets is no answer.
    {:ok, _pid} = call(cluster, b, Agent, :start, [Map, :new, [], [name: :crashes]])
    nonsense = &store.(b, :command, [[{&1, b} | servers], "3", :nonsense, 1])
    assert nonsense.(:crashes) == {:unknown, :unknown_command}
    assert nonsense.(:not_running) == {:ok, {:error, :unknown_command}}

    :ok = call(cluster, d, Application, :stop, [:ra])
    assert {:error, {:node_not_ready, _}} = store.(a, :add_member, [servers, d])
    assert :ok = store.(a, :add_member, [servers, b])
    assert members(cluster, a, :my_cluster) == [a, b, c]

    {:ok, _apps} = call(cluster, d, Application, :ensure_all_started, [:ra])
    assert :ok = store.(a, :add_member, [servers, d])
    eventually!(fn -> local_value(cluster, d, Shop.Store, :my_cluster, :seat) == {:ok, 1} end)

    # Removing the leader is the hard case: the others have to elect a new one.
    servers = servers ++ [{:my_cluster, d}]
    {:ok, _members, {_name, leader}} = call(cluster, a, :ra, :members, [servers])
    [other | _] = rest = cluster.nodes -- [leader]
    assert :ok = store.(other, :remove_member, [servers, leader])
    eventually!(fn -> members(cluster, other, :my_cluster) == rest end)
    assert {:error, :name_not_registered} = store.(leader, :restart_member, [])

    assert :ok = call(cluster, other, :ra, :stop_server, [:default, {:my_cluster, other}])
    assert :ok = store.(other, :restart_member, [])
    eventually!(fn -> store.(other, :command, [servers, "2", {:put, :seat, 2}]) == {:ok, :ok} end)
    eventually!(fn -> local_value(cluster, other, Shop.Store, :my_cluster, :seat) == {:ok, 2} end)
  end

  test "a lease expires after its leader is killed, and the next token is larger", context do
    %{cluster: %{nodes: [a | _]} = cluster} = context
    assert {:ok, [_, _, _] = servers, []} = call(cluster, a, Shop.Leases, :start_cluster, [])
    command = &call(cluster, &1, :ra, :process_command, [servers, &2])

    assert {:ok, {:ok, first, _ttl}, {_name, leader}} = command.(a, {:acquire, :job, :anna})
    PeerCluster.kill(cluster, leader)
    [other | _] = cluster.nodes -- [leader]

    second =
      eventually!(fn ->
        case command.(other, {:acquire, :job, :ben}) do
          {:ok, {:ok, token, _ttl}, _leader} -> token
          _held_or_no_leader -> nil
        end
      end)

    assert second > first
  end
end
