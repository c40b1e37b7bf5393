# Generated code with a process or a count for each id, on real nodes.
{:module, _name, callers, _result} =
  defmodule Callers do
    def at_once(count, module, function, arguments) do
      1..count
      |> Enum.map(fn _ -> Task.async(module, function, arguments) end)
      |> Task.await_many(:infinity)
    end

    # The timeout is in the mailbox before the call.
    def call_while_stopping(module, id) do
      {:ok, pid} = module.start(id)
      :erlang.suspend_process(pid)
      send(pid, :timeout)
      task = Task.async(module, :call, [id, {:get, :colour}])
      queued(pid, 2)
      :erlang.resume_process(pid)
      {Task.await(task, :infinity), Process.alive?(pid)}
    end

    defp queued(pid, count) do
      if Process.info(pid, :message_queue_len) != {:message_queue_len, count},
        do: :erlang.yield() && queued(pid, count)
    end

    def raised(module, function, arguments) do
      apply(module, function, arguments)
    rescue
      error -> error.__struct__
    end
  end

defmodule KeysTest do
  use ExUnit.Case, async: false

  alias MyApp.{EveryNodeEntity, GlobalEntity, HashRingCache, HashRingLock, HashRingRateLimit}
  alias MyApp.PeerCluster

  @moduletag timeout: 180_000
  @callers callers

  # Each test starts different children on these nodes.
  setup_all do: %{shared: start_cluster()}

  defp start_cluster do
    cluster = PeerCluster.start([:n2, :n3])
    on_exit(fn -> PeerCluster.stop(cluster) end)

    for node <- cluster.nodes,
        do: call(cluster, node, :code, :load_binary, [Callers, ~c"callers.ex", @callers])

    cluster
  end

  defp start_children(cluster, children) do
    for node <- cluster.nodes, child <- children, do: PeerCluster.start_child(cluster, node, child)
    {cluster, cluster.nodes}
  end

  defp call(cluster, node, module, function, arguments),
    do: PeerCluster.call(cluster, node, module, function, arguments, 60_000)

  defp supervisor(module), do: {DynamicSupervisor, name: Module.concat(module, Supervisor)}

  defp processes(module),
    do: [{Registry, keys: :unique, name: Module.concat(module, Registry)}, supervisor(module)]

  defp ring(cluster, module) do
    {_cluster, nodes} = start_children(cluster, processes(module) ++ [Module.concat(module, Ring)])
    members = [Module.concat([module, Ring, Scope]), :ready]

    for node <- nodes,
        do:
          PeerCluster.eventually!(fn ->
            match?([_, _], call(cluster, node, :pg, :get_members, members))
          end)

    {cluster, nodes}
  end

  test "each node has one process of its own for an id, and a call outlasts an idle stop", %{shared: shared} do
    {cluster, [a, b]} = start_children(shared, processes(EveryNodeEntity))
    started = call(cluster, a, Callers, :at_once, [50, EveryNodeEntity, :start, [1]])
    assert [{:ok, _pid}] = Enum.uniq(started)
    assert call(cluster, a, EveryNodeEntity, :call, [1, {:put, :colour, :red}]) == :ok
    assert call(cluster, a, EveryNodeEntity, :call, [1, {:get, :colour}]) == :red
    assert call(cluster, b, EveryNodeEntity, :call, [1, {:get, :colour}]) == nil
    assert call(cluster, a, EveryNodeEntity, :call, [1, :typo]) == {:error, :unknown_request}
    assert call(cluster, a, Callers, :call_while_stopping, [EveryNodeEntity, 1]) == {nil, false}
  end

  test "a :global name has one process, two in a partition, and one again after it" do
    {cluster, [a, b] = nodes} = start_children(start_cluster(), [supervisor(GlobalEntity)])
    for node <- nodes, do: :ok = call(cluster, node, :global, :sync, [])
    start = &call(cluster, &1, Callers, :at_once, [10, GlobalEntity, :start, [1]])
    started = nodes |> Enum.map(&Task.async(fn -> start.(&1) end)) |> Task.await_many(:infinity)
    assert [{:ok, _pid}] = started |> List.flatten() |> Enum.uniq()

    colours = fn id ->
      for node <- nodes, do: call(cluster, node, GlobalEntity, :call, [id, {:get, :colour}])
    end

    :ok = call(cluster, a, GlobalEntity, :call, [1, {:put, :colour, :red}])
    assert colours.(1) == [:red, :red]
    assert call(cluster, a, Callers, :call_while_stopping, [GlobalEntity, 2]) == {nil, false}

    cluster = PeerCluster.cut(cluster, [a], [b])
    :ok = call(cluster, a, GlobalEntity, :call, [3, {:put, :colour, :red}])
    :ok = call(cluster, b, GlobalEntity, :call, [3, {:put, :colour, :blue}])
    assert colours.(3) == [:red, :blue]
    PeerCluster.heal(cluster)
    for node <- nodes, do: :ok = call(cluster, node, :global, :sync, [])
    assert colours.(3) in [[:red, :red], [:blue, :blue]]
  end

  test "the work for a key runs on its owner, and what it raises reaches the caller", %{shared: shared} do
    {cluster, [a, _b] = nodes} = ring(shared, HashRingLock)
    owner = call(cluster, a, HashRingLock.Ring, :owner, [1])

    ran =
      for node <- nodes, do: call(cluster, node, HashRingLock, :run, [1, {:erlang, :self, []}])

    assert [{:ok, pid}] = Enum.uniq(ran)
    assert node(pid) == owner
    failing = [HashRingLock, :run, [1, {Map, :fetch!, [%{}, :a]}]]
    assert call(cluster, a, Callers, :raised, failing) == KeyError
  end

  test "a cached value is loaded once for all nodes, until it is deleted or too old", %{shared: shared} do
    {cluster, [a, b]} = ring(shared, HashRingCache)
    load = {:erlang, :make_ref, []}
    loaded = call(cluster, a, Callers, :at_once, [20, HashRingCache, :get, [1, 600_000, load]])
    assert [{:ok, first}] = Enum.uniq(loaded)
    assert call(cluster, b, HashRingCache, :get, [1, 600_000, load]) == {:ok, first}
    assert call(cluster, b, HashRingCache, :delete, [1]) == :ok
    {:ok, second} = call(cluster, a, HashRingCache, :get, [1, 600_000, load])
    {:ok, third} = call(cluster, a, HashRingCache, :get, [1, 0, load])
    assert length(Enum.uniq([first, second, third])) == 3
  end

  test "one limit holds for a client on all nodes", %{shared: shared} do
    {cluster, nodes} = ring(shared, HashRingRateLimit)
    check = [400, HashRingRateLimit, :check, [{10, 0, 0, 1}]]
    results = Enum.flat_map(nodes, &call(cluster, &1, Callers, :at_once, check))
    assert Enum.count(results, &(&1 == :ok)) == 600
    assert Enum.count(results, &match?({:error, {:retry_after, _seconds}}, &1)) == 200
  end

  test "a subscriber tells the next event from a repeated one and from a gap" do
    start_supervised!({Phoenix.PubSub, name: MyApp.PubSub})
    :ok = MyApp.PubsubEvents.subscribe("orders")
    assert MyApp.PubsubEvents.publish("orders", 4, :paid) == 5
    assert_receive {:pubsub_events, "orders", 5, :paid}, 30_000
    assert Enum.map(3..6, &MyApp.PubsubEvents.check(&1, 5)) == [:reload, :apply, :ignore, :ignore]
  end

  test "the Plumtree handler delivers a message once, and forgets only old ones" do
    alias MyApp.PartisanOther, as: Handler
    assert {Handler.merge("id", {:listener, :early}), Handler.graft("id")} == {false, :stale}
    start_supervised!(Handler)
    Process.register(self(), :listener)
    assert for(_again <- 1..2, do: Handler.merge("id", {:listener, :hello})) == [true, false]
    assert Handler.merge("other", {:nobody, :hello})
    assert Process.info(self(), :messages) == {:messages, [:hello]}

    :ets.update_element(Handler, "other", {3, System.monotonic_time(:millisecond) - 61_000})
    announced = :ets.new(:partisan_plumtree_broadcast, [:named_table, :public, :duplicate_bag])
    :ets.insert(announced, slow: {"id", Handler, 0, :a}, lost: {"other", Handler, 0, :a})
    send(Handler, :expire)
    :sys.get_state(Handler)
    assert Keyword.keys(:ets.tab2list(announced)) == [:slow]
    assert {Handler.is_stale("id"), Handler.graft("id")} == {true, {:ok, {:listener, :hello}}}
    assert {Handler.is_stale("other"), Handler.graft("other")} == {false, :stale}
  end
end
