# Generated code that needs nothing but Erlang/OTP, on real nodes that are cut, killed and started again.

# Callbacks that the tests pass to the generated code. Every node needs this module.
{:module, _name, work, _result} =
  defmodule Work do
    def add_one(number), do: (number || 0) + 1
    def ids, do: 1..10_000
    def ask(ids), do: Enum.uniq(for id <- ids, do: MyApp.HashRingOther.call(id, {:put, 1, 1}))
    def blocked, do: Process.sleep(:infinity)

    def request(client, times),
      do: for(_ <- 1..times, do: MyApp.CountersPerNodeRate.check(client) == :ok)

    # Runs concurrently, like real requests.
    def fill(numbers) do
      numbers
      |> Task.async_stream(&MyApp.RingCopiesOther.update(&1, fn _new -> 1 end), timeout: 60_000)
      |> Enum.each(fn {:ok, :ok} -> :ok end)
    end

    def missing(numbers) do
      numbers
      |> Task.async_stream(&{&1, MyApp.RingCopiesOther.get(&1)}, timeout: 60_000)
      |> Enum.reject(&match?({:ok, {_number, 1}}, &1))
    end

    # Received messages stay in the process's mailbox.
    def listen(topic) do
      :ok = Phoenix.PubSub.subscribe(MyApp.PubSub, topic)
      Process.sleep(:infinity)
    end
  end

defmodule OtpTest do
  use ExUnit.Case, async: false

  alias MyApp.{ClocksHybrid, ClocksSkew, ClocksVector, GlobalLock, GlobalOther, GossipOther}
  alias MyApp.{LeaseFence, PeerCluster, QuorumGuard, RelayOther, RingCopiesOther}

  @moduletag timeout: 180_000
  @work work

  setup_all do: start_cluster([:n2, :n3, :n4])

  # A test that cuts or kills nodes has its own, with the tag `names`. The others share a cluster,
  # and each starts different children on it.
  setup context do
    if context[:names], do: start_cluster(context.names), else: :ok
  end

  defp start_cluster(names) do
    env = [my_app: [cluster_nodes: PeerCluster.nodes([:n2, :n3, :n4])]]
    cluster = PeerCluster.start(names, env: env)
    on_exit(fn -> PeerCluster.stop(cluster) end)

    for node <- cluster.nodes,
        do: {:module, Work} = call(cluster, node, :code, :load_binary, [Work, ~c"work.ex", @work])

    %{cluster: cluster, nodes: cluster.nodes}
  end

  defp call(cluster, node, module, function, arguments),
    do: PeerCluster.call(cluster, node, module, function, arguments, 60_000)

  defp index(nodes, node), do: Enum.find_index(nodes, &(&1 == node)) + 1

  @tag names: [:n2, :n3, :n4, :n5]
  test "1,000 values with copies survive a cut, and the loss of one node after the other",
       context do
    %{cluster: cluster, nodes: [a, b, c, d] = nodes} = context
    start = fn cluster, node -> PeerCluster.start_child(cluster, node, RingCopiesOther) end

    on = fn cluster, node, function, args ->
      call(cluster, node, RingCopiesOther, function, args)
    end

    for node <- nodes, do: start.(cluster, node)

    for node <- nodes,
        do:
          :ok = call(cluster, node, Work, :fill, [Enum.take_every(index(nodes, node)..1_000, 4)])

    missing = fn cluster, node -> call(cluster, node, Work, :missing, [1..1_000]) end

    cluster = PeerCluster.cut(cluster, [a], [b, c, d])
    :ok = on.(cluster, a, :update, ["left", &Work.add_one/1])
    :ok = on.(cluster, b, :update, ["right", &Work.add_one/1])
    cluster = PeerCluster.heal(cluster)

    for key <- ["left", "right"],
        node <- nodes,
        do: PeerCluster.eventually!(fn -> on.(cluster, node, :get, [key]) == 1 end)

    cluster = PeerCluster.kill(cluster, d)
    PeerCluster.eventually!(fn -> d not in PeerCluster.seen_by(cluster, a) end)
    assert [] = missing.(cluster, a)

    cluster = PeerCluster.restart(cluster, d)
    {:module, Work} = call(cluster, d, :code, :load_binary, [Work, ~c"work.ex", @work])
    start.(cluster, d)
    assert [] = missing.(cluster, d)
    cluster = PeerCluster.kill(cluster, c)
    PeerCluster.eventually!(fn -> c not in PeerCluster.seen_by(cluster, d) end)
    assert [] = missing.(cluster, d)
  end

  @tag names: [:n2, :n3, :n4]
  test "each of 10,000 always-on processes runs once after a cut and after a node loss",
       %{cluster: cluster, nodes: [a, b, c] = nodes} do
    alias MyApp.HashRingAlways, as: Ring

    children = [
      {Registry, keys: :unique, name: Ring.Registry},
      {DynamicSupervisor, name: Ring.Supervisor},
      Ring.Ring,
      {Ring.Keeper, &Work.ids/0}
    ]

    for node <- nodes, child <- children, do: PeerCluster.start_child(cluster, node, child)
    ids = &call(cluster, &1, Registry, :select, [Ring.Registry, [{{:"$1", :_, :_}, [], [:"$1"]}]])
    all = Enum.to_list(Work.ids())
    count = &call(cluster, &1, Registry, :count, [Ring.Registry])

    # Counting is much cheaper than fetching the ids.
    once! = fn nodes ->
      PeerCluster.eventually!(fn ->
        Enum.sum(Enum.map(nodes, count)) == 10_000 and Enum.sort(Enum.flat_map(nodes, ids)) == all
      end)
    end

    once!.(nodes)
    split = PeerCluster.cut(cluster, [a], [b, c])
    once!.([b, c])
    PeerCluster.heal(split)
    once!.(nodes)
    PeerCluster.kill(cluster, c)
    once!.([a, b])
  end

  test "calls avoid a node that is not ready, and follow processes that move", context do
    %{cluster: cluster, nodes: [a, b, _never_ready]} = context
    alias MyApp.HashRingOther, as: Rooms

    children = [
      {Registry, keys: :unique, name: Rooms.Registry},
      {DynamicSupervisor, name: Rooms.Supervisor},
      Rooms.Ring
    ]

    for child <- children, do: PeerCluster.start_child(cluster, a, child)
    assert [:ok] = call(cluster, a, Work, :ask, [1..100])

    # All calls are queued behind the message that announces the move.
    pids = for id <- 1..100, do: elem(call(cluster, a, Rooms, :start, [id]), 1)
    for pid <- pids, do: call(cluster, a, :sys, :suspend, [pid])
    for pid <- pids, news <- [:stray, :moved], do: call(cluster, a, :erlang, :send, [pid, news])
    calls = for id <- 1..100, do: Task.async(fn -> call(cluster, a, Work, :ask, [[id]]) end)
    for child <- children, do: PeerCluster.start_child(cluster, b, child)
    for pid <- pids, do: call(cluster, a, :sys, :resume, [pid])
    assert [[:ok]] = Enum.uniq(Task.await_many(calls))
    assert call(cluster, b, Registry, :count, [Rooms.Registry]) > 0
  end

  test "a slot is free again when it is released, or its process has ended" do
    alias MyApp.SharePerNode, as: Slots
    start_supervised!(Slots)
    assert {:ok, _slot} = Task.await(Task.async(fn -> Slots.take("ann", 1) end))
    PeerCluster.eventually!(fn -> Slots.take("ann", 1) == {:ok, 1} end)
    assert {:error, :full} = Slots.take("ann", 1)
    Slots.release("ann", 1)
    assert {:ok, 1} = Slots.take("ann", 1)
  end

  @tag names: [:n2, :n3, :n4]
  test "gossip entries reach all nodes, also after a cut, and disappear with their node",
       %{cluster: cluster, nodes: [a, b, c] = nodes} do
    for node <- [a, b], do: PeerCluster.start_child(cluster, node, GossipOther)
    on = fn cluster, node, function, args -> call(cluster, node, GossipOther, function, args) end

    known! = fn cluster, node, key, entries ->
      PeerCluster.eventually!(fn -> on.(cluster, node, :lookup, [key]) == entries end)
    end

    :ok = on.(cluster, a, :put, ["queue", :ready])
    PeerCluster.start_child(cluster, c, GossipOther)
    for node <- nodes, do: known!.(cluster, node, "queue", [{a, :ready}])

    cluster = PeerCluster.cut(cluster, [a], [b, c])
    known!.(cluster, b, "queue", [])
    :ok = on.(cluster, b, :put, ["topic", :new])
    for key <- 1..1_200, do: on.(cluster, b, :put, [key, key])
    # As if the message that deletes it had been lost.
    call(cluster, a, GenServer, :cast, [GossipOther, {:put, b, "gone", :old}])
    cluster = PeerCluster.heal(cluster)
    for key <- 1..1_200, do: known!.(cluster, a, key, [{b, key}])
    known!.(cluster, a, "gone", [])
    known!.(cluster, a, "topic", [{b, :new}])
    known!.(cluster, c, "queue", [{a, :ready}])

    :ok = on.(cluster, a, :delete, ["queue"])
    known!.(cluster, b, "queue", [])
    cluster = PeerCluster.kill(cluster, b)
    known!.(cluster, a, "topic", [])
  end

  test "messages reach everybody in all regions once, and in order", context do
    %{cluster: cluster, nodes: [a, b, c] = nodes} = context

    listeners =
      for {node, region} <- [{a, "eu"}, {b, "us"}, {c, "us"}] do
        :ok = call(cluster, node, :application, :set_env, [:my_app, :region, region])
        PeerCluster.start_child(cluster, node, {Phoenix.PubSub, name: MyApp.PubSub})
        PeerCluster.start_child(cluster, node, RelayOther)
        {node, call(cluster, node, :erlang, :spawn, [Work, :listen, ["news"]])}
      end

    relays = fn node ->
      for region <- ["eu", "us"],
          pid <- call(cluster, node, :pg, :get_members, [RelayOther.Scope, region]),
          do: pid
    end

    for node <- nodes, do: PeerCluster.eventually!(fn -> length(relays.(node)) == 3 end)

    for i <- 1..100, do: :ok = call(cluster, a, RelayOther, :broadcast, ["news", i])

    for {node, pid} <- listeners do
      PeerCluster.eventually!(fn ->
        call(cluster, node, :erlang, :process_info, [pid, :messages]) ==
          {:messages, Enum.to_list(1..100)}
      end)
    end
  end

  test "a client that has used up its limit on one node gets no more from the others", context do
    %{cluster: cluster, nodes: [a, b, c]} = context
    for node <- [a, b], do: PeerCluster.start_child(cluster, node, MyApp.CountersPerNodeRate)
    assert [true] = call(cluster, b, Work, :request, ["ann", 1])

    # A new minute may begin meanwhile.
    PeerCluster.eventually!(fn ->
      call(cluster, a, Work, :request, ["ann", 600])
      call(cluster, b, Work, :request, ["ann", 1]) == [false]
    end)

    assert [true] = call(cluster, b, Work, :request, ["bob", 1])

    # Unchanged counts are not sent again.
    known = fn -> inspect(call(cluster, b, :ets, :tab2list, [MyApp.CountersPerNodeRate])) end

    next_round = fn client ->
      PeerCluster.eventually!(fn ->
        call(cluster, a, Work, :request, [client, 1])
        known.() =~ client
      end)
    end

    Enum.each(["carl", "dora"], next_round)
    call(cluster, b, :ets, :delete_all_objects, [MyApp.CountersPerNodeRate])
    Enum.each(["emil", "fred"], next_round)
    refute known.() =~ "ann"

    # A server that starts late gets the counts so far, unless their minute ends first.
    PeerCluster.start_child(cluster, c, MyApp.CountersPerNodeRate)
    rows = &call(cluster, &1, :ets, :match_object, [MyApp.CountersPerNodeRate, {{:_, :_, a}, :_}])
    PeerCluster.eventually!(fn -> Enum.sort(rows.(c)) == Enum.sort(rows.(a)) end)
  end

  @tag names: [:n2, :n3, :n4]
  test ":global: a singleton runs twice in a partition and once after healing", context do
    %{cluster: cluster, nodes: nodes} = context
    for node <- nodes, do: PeerCluster.start_child(cluster, node, GlobalOther)

    active = fn cluster, nodes ->
      for node <- nodes,
          call(cluster, node, :sys, :get_state, [GlobalOther]) == :active,
          do: node
    end

    one! = fn cluster, nodes ->
      PeerCluster.eventually!(fn -> length(active.(cluster, nodes)) == 1 end)
      hd(active.(cluster, nodes))
    end

    first = one!.(cluster, nodes)
    cluster = PeerCluster.cut(cluster, [first], nodes -- [first])
    PeerCluster.eventually!(fn -> length(active.(cluster, nodes)) == 2 end)
    cluster = PeerCluster.heal(cluster)
    last = one!.(cluster, nodes)
    cluster = PeerCluster.kill(cluster, last)
    one!.(cluster, nodes -- [last])
  end

  test ":global: a lock is exclusive across nodes, and freed when its holder dies", context do
    %{cluster: cluster, nodes: [a, b, _c]} = context
    holder = call(cluster, a, :erlang, :spawn, [GlobalLock, :run, [:report, &Work.blocked/0]])
    run = fn -> call(cluster, b, GlobalLock, :run, [:report, &Node.self/0]) end
    PeerCluster.eventually!(fn -> run.() == {:error, :busy} end)
    call(cluster, a, :erlang, :exit, [holder, :kill])
    PeerCluster.eventually!(fn -> run.() == {:ok, b} end)
  end

  @tag names: [:n2, :n3, :n4]
  test "the quorum is lost and regained, and work is done only with it", context do
    %{cluster: cluster, nodes: [a, b, c] = nodes} = context
    for node <- nodes, do: PeerCluster.start_child(cluster, node, QuorumGuard)
    run = fn -> call(cluster, a, QuorumGuard, :run, [&Node.self/0]) end
    noticed = fn node -> call(cluster, node, :sys, :get_state, [QuorumGuard]).quorum? end
    assert {:ok, ^a} = run.()

    split = PeerCluster.cut(cluster, [a], [b, c])
    PeerCluster.eventually!(fn -> not noticed.(a) end)
    assert noticed.(b)
    assert {:error, {:no_quorum, %{visible: 1, needed: 2, missing: [^b, ^c]}}} = run.()
    PeerCluster.heal(split)
    PeerCluster.eventually!(fn -> noticed.(a) end)
  end

  test "clocks: hybrid and vector clocks order events; skew and fencing work", context do
    %{cluster: cluster, nodes: [a, b, _c]} = context
    {wall, counter, _node} = sent = ClocksHybrid.tick({0, 0, :a})
    assert counter == 0 and wall > 0
    assert ClocksHybrid.tick({wall + 60_000, 4, :a}) == {wall + 60_000, 5, :a}
    assert {:ok, received} = ClocksHybrid.receive_timestamp({0, 0, :b}, sent)
    assert received > sent and elem(received, 2) == :b

    assert {:error, {:ahead, _ms}} =
             ClocksHybrid.receive_timestamp({0, 0, :b}, {wall + 120_000, 0, :a})

    seen = ClocksVector.increment(%{}, :a)
    newer = ClocksVector.increment(seen, :b)
    other = ClocksVector.increment(seen, :c)
    assert :after = ClocksVector.compare(newer, seen)
    assert :before = ClocksVector.compare(seen, newer)
    assert :concurrent = ClocksVector.compare(newer, other)
    assert ClocksVector.merge(newer, other) == %{a: 1, b: 1, c: 1}

    assert {:ok, offset, error} = call(cluster, a, ClocksSkew, :of, [b])
    assert abs(offset) <= error + 1_000
    assert {:error, _reason} = call(cluster, a, ClocksSkew, :of, [:"n9@127.0.0.9"])

    assert {:ok, fence} = LeaseFence.admit(struct(LeaseFence), 7)
    assert {:ok, ^fence} = LeaseFence.admit(fence, 7)
    assert {:error, {:overtaken, 7}} = LeaseFence.admit(fence, 6)

    for token <- [nil, "8", 8.0, {:ok, 8}, {:error, :expired}],
        do: assert(LeaseFence.admit(fence, token) == {:error, :invalid_token})
  end
end
