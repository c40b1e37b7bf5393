# Tests generated :ra code beyond the partition case, which the generated tests cover.

# Makes the calls for 10,000 items on a node, which costs less than a remote call for each.
{:module, _name, items, _result} =
  defmodule Items do
    def deliver, do: each(&MyApp.RaInventory.deliver(&1, &1, 3))

    # Each order has several items.
    def reserve, do: each(&MyApp.RaInventory.reserve(div(&1, 4), &1, 1))

    defp each(call) do
      work = &MyApp.PeerCluster.eventually!(fn -> call.(&1) == :ok end)
      Stream.run(Task.async_stream(1..10_000, work, max_concurrency: 100, timeout: :infinity))
    end
  end

defmodule NodesTest do
  use ExUnit.Case, async: false

  alias MyApp.{FollowersOther, PeerCluster, RaftGroupsOther, RaInventory, RaLeader, RaOther}

  @moduletag timeout: 120_000
  @items items

  test "a retry after 100,000 other commands and an unknown command leave the state unchanged" do
    apply = fn command, index, state ->
      meta = %{index: index, system_time: index}
      result = RaInventory.Machine.apply(meta, command, state)
      {elem(result, 0), elem(result, 1)}
    end

    run = fn ->
      state = RaInventory.Machine.init(%{})
      {state, :ok} = apply.({:once, 1, {:deliver, "seat", 10}}, 1, state)
      first = {:once, 2, {:reserve, "anna", "seat", 4}}
      {state, :ok} = apply.(first, 2, state)

      state =
        Enum.reduce(3..100_002, state, fn i, state ->
          {state, :ok} = apply.({:once, i, {:deliver, "item#{rem(i, 10_000)}", 1}}, i, state)
          state
        end)

      assert {^state, :ok} = apply.(first, 200_000, state)
      other = {:once, 2, {:reserve, "anna", "seat", 5}}
      assert {^state, {:error, :id_reused}} = apply.(other, 200_000, state)
      poison = {:once, -1, {:deliver, "seat", "ten"}}
      assert {^state, {:error, {:invalid_command, _}}} = apply.(poison, 200_000, state)
      assert {^state, {:error, :unknown_command}} = apply.({:explode}, 200_001, state)
      assert {^state, {:error, :unknown_command}} = apply.({:once, 0, :explode}, 200_002, state)
      state
    end

    state = run.()
    assert state == run.()
    assert RaInventory.available("seat", state.data) == 6
  end

  test "a token stays revoked until it has expired" do
    directory = Path.join(System.tmp_dir!(), "tokens-#{System.pid()}")
    on_exit(fn -> File.rm_rf!(directory) end)
    {tokens, raft, node} = {MyApp.RaRevocation, MyApp.RaRevocation.Raft, :"n2@127.0.0.2"}
    env = [ra: [data_dir: ~c"#{directory}"], my_app: [{raft, nodes: [node]}]]
    cluster = PeerCluster.start([:n2], apps: [:ra], env: env)
    on_exit(fn -> PeerCluster.stop(cluster) end)
    on = &PeerCluster.call(cluster, node, &1, &2, &3, 60_000)
    on.(raft, :start, [])
    on.(raft, :form, [])
    PeerCluster.eventually!(fn -> on.(tokens, :revoke, ["old", 1]) == :ok end)
    assert on.(tokens, :revoke, ["a", System.os_time(:second) + 600]) == :ok
    assert on.(tokens, :clean, []) == :ok
    assert Enum.filter(~w(a b old), &on.(tokens, :revoked?, [&1])) == ["a"]
  end

  test "a stock of 10,000 items survives a cut and a restart, and reaches a node that joins late" do
    directory = Path.join(System.tmp_dir!(), "stock-#{System.pid()}")
    on_exit(fn -> File.rm_rf!(directory) end)
    raft = RaInventory.Raft
    [a, b, c, d] = for i <- 2..5, do: :"n#{i}@127.0.0.#{i}"
    env = [ra: [data_dir: ~c"#{directory}"], my_app: [{raft, nodes: [a, b, c]}]]
    cluster = PeerCluster.start([:n2, :n3, :n4], apps: [:ra], env: env)
    on_exit(fn -> PeerCluster.stop(cluster) end)
    on = fn cluster, node, m, f, args -> PeerCluster.call(cluster, node, m, f, args, 60_000) end

    for node <- [a, b, c], do: :ignore = on.(cluster, node, raft, :start, [])
    {:ok, _all, []} = on.(cluster, a, raft, :form, [])
    on.(cluster, a, :code, :load_binary, [Items, ~c"items.ex", @items])
    on.(cluster, b, :code, :load_binary, [Items, ~c"items.ex", @items])
    PeerCluster.call(cluster, a, Items, :deliver, [], :infinity)

    cluster = PeerCluster.cut(cluster, [c], [a, b])
    PeerCluster.call(cluster, b, Items, :reserve, [], :infinity)
    cluster = PeerCluster.heal(cluster)

    sync(cluster)
    cluster = Enum.reduce([a, b, c], cluster, &PeerCluster.kill(&2, &1))
    cluster = Enum.reduce([a, b, c], cluster, &PeerCluster.restart(&2, &1)) |> PeerCluster.add(:n5)
    on_exit(fn -> PeerCluster.stop(cluster) end)

    for node <- cluster.nodes do
      on.(cluster, node, Application, :put_env, [:my_app, raft, [nodes: cluster.nodes]])
      :ignore = on.(cluster, node, raft, :start, [])
    end

    PeerCluster.eventually!(fn -> on.(cluster, a, RaInventory, :release, [0]) == :ok end)
    assert :ok = on.(cluster, a, raft, :add, [d])
    stock = Map.new(1..10_000, &{&1, if(&1 < 4, do: 3, else: 2)})

    for node <- cluster.nodes do
      PeerCluster.eventually!(fn ->
        copy = on.(cluster, node, :ra, :local_query, [{:ra_inventory, node}, {:maps, :get, [:data]}])
        match?({:ok, {_index, %{stock: ^stock}}, _leader}, copy)
      end)
    end
  end

  test "what a majority decided survives a restart of all nodes, and the loss of a disk" do
    directory = Path.join(System.tmp_dir!(), "peers-#{System.pid()}")
    on_exit(fn -> File.rm_rf!(directory) end)
    nodes = [a, b, c] = for i <- 2..4, do: :"n#{i}@127.0.0.#{i}"
    groups = [RaInventory.Raft, RaLeader.Raft, RaOther.Raft]

    env = [
      ra: [data_dir: ~c"#{directory}"],
      my_app: for(group <- groups, do: {group, nodes: nodes})
    ]

    cluster = PeerCluster.start([:n2, :n3, :n4], apps: [:ra], env: env)
    on = fn cluster, node, m, f, args -> PeerCluster.call(cluster, node, m, f, args, 60_000) end

    start = fn cluster, node ->
      for group <- groups, do: :ignore = on.(cluster, node, group, :start, [])
    end

    try do
      for node <- nodes, do: start.(cluster, node)
      for group <- groups, do: {:ok, _all, []} = on.(cluster, a, group, :form, [])

      # One node leads.
      for node <- nodes,
          do: PeerCluster.start_child(cluster, node, {RaLeader, {Agent, &Node.self/0}})

      fences = fn -> Enum.map(nodes, &on.(cluster, &1, RaLeader, :fence, [])) end
      PeerCluster.eventually!(fn -> Enum.sort(fences.()) == [1, nil, nil] end)

      # Two writers saw the same version, so one is refused.
      assert {:ok, 1} = on.(cluster, a, RaOther, :put, ["p1", "colour", 0, :red])
      assert {:error, {:changed, 1}} = on.(cluster, b, RaOther, :put, ["p2", "colour", 0, :blue])

      :ok = on.(cluster, a, RaInventory, :deliver, ["d1", "seat", 10])
      :ok = on.(cluster, a, RaInventory, :reserve, ["anna", "seat", 4])
      sync(cluster)
      cluster = Enum.reduce(nodes, cluster, &PeerCluster.kill(&2, &1))
      cluster = Enum.reduce(nodes, cluster, &PeerCluster.restart(&2, &1))
      for node <- nodes, do: start.(cluster, node)
      assert :ok = on.(cluster, b, RaInventory, :reserve, ["anna", "seat", 4])
      assert {:ok, 6} = on.(cluster, c, RaInventory, :available, ["seat"])
      assert {:ok, {1, :red}} = on.(cluster, c, RaOther, :fetch, ["colour"])

      # Node c loses its disk, and stays out of the cluster until it is added again.
      sync(cluster)
      data = on.(cluster, c, :ra_env, :data_dir, [])
      cluster = PeerCluster.kill(cluster, c)
      File.rm_rf!(data)
      cluster = PeerCluster.restart(cluster, c)
      start.(cluster, c)
      assert {:error, _formed_before} = on.(cluster, a, RaInventory.Raft, :form, [])
      PeerCluster.eventually!(fn -> on.(cluster, a, RaInventory.Raft, :replace, [c]) == :ok end)

      cluster = PeerCluster.kill(cluster, b)
      assert :ok = on.(cluster, c, RaInventory, :release, ["anna"])
      assert {:ok, 10} = on.(cluster, c, RaInventory, :available, ["seat"])
    after
      PeerCluster.stop(cluster)
    end
  end

  test "Raft groups tolerate the loss of one node, and followers read without a majority" do
    directory = Path.join(System.tmp_dir!(), "groups-#{System.pid()}")
    on_exit(fn -> File.rm_rf!(directory) end)
    nodes = [a, b, c] = for i <- 2..4, do: :"n#{i}@127.0.0.#{i}"
    groups = [FollowersOther.Raft, RaftGroupsOther.Raft]

    env = [
      ra: [data_dir: ~c"#{directory}"],
      my_app: for(group <- groups, do: {group, nodes: nodes})
    ]

    cluster = PeerCluster.start([:n2, :n3, :n4, :n5], apps: [:ra], env: env)
    on_exit(fn -> PeerCluster.stop(cluster) end)
    [follower] = cluster.nodes -- nodes
    on = fn node, m, f, args -> PeerCluster.call(cluster, node, m, f, args, 60_000) end

    for node <- cluster.nodes, group <- groups, do: :ignore = on.(node, group, :start, [])
    assert {:ok, _all, []} = on.(a, FollowersOther.Raft, :form, [])
    assert [] = on.(a, RaftGroupsOther.Raft, :form, [])
    assert [_ | _] = on.(b, RaftGroupsOther.Raft, :form, [])

    for i <- 1..200, do: {:ok, 1} = on.(a, RaftGroupsOther, :put, ["p#{i}", i, 0, :first])
    assert {:error, {:changed, 1}} = on.(b, RaftGroupsOther, :put, ["late", 7, 0, :second])

    PeerCluster.start_child(cluster, follower, FollowersOther)
    assert :ok = on.(follower, FollowersOther, :put, ["f1", "colour", :red])
    PeerCluster.eventually!(fn -> on.(follower, FollowersOther, :get, ["colour"]) == :red end)

    split = PeerCluster.cut(cluster, [c, follower], [a, b])
    for i <- 1..200, do: {:ok, 2} = on.(a, RaftGroupsOther, :put, ["q#{i}", i, 1, :second])
    assert {:error, :unknown} = on.(follower, FollowersOther, :put, ["f2", "colour", :blue])
    assert :red = on.(follower, FollowersOther, :get, ["colour"])

    PeerCluster.heal(split)
    assert :ok = on.(follower, FollowersOther, :put, ["f2", "colour", :blue])
    PeerCluster.eventually!(fn -> on.(follower, FollowersOther, :get, ["colour"]) == :blue end)
    for i <- 1..200, do: assert({:ok, {2, :second}} = on.(c, RaftGroupsOther, :fetch, [i]))
  end

  # `:ra` writes which members a node has every half second: a node killed before that has forgotten them.
  defp sync(cluster) do
    for node <- cluster.nodes,
        do: :ok = PeerCluster.call(cluster, node, :dets, :sync, [:ra_directory_reverse])
  end
end
