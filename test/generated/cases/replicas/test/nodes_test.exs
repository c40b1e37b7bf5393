defmodule Shop.NodesTest do
  use ExUnit.Case

  alias Shop.{Cart, Counter, Keys, Likes, Limiter, Online, PeerCluster, Scores}, warn: false
  alias Shop.{Sessions, Shared, Table, Tokens, Values, Views}, warn: false

  # Evaluates the code on a node.
  defmacrop on(cluster, node, code) do
    quote do
      arguments = [unquote(Macro.escape(code)), binding(), __ENV__]

      {result, _} =
        PeerCluster.call(unquote(cluster), unquote(node), Code, :eval_quoted, arguments)

      result
    end
  end

  defmacrop everywhere(cluster, code) do
    quote do
      for node <- unquote(cluster).nodes,
          do: PeerCluster.eventually!(fn -> on(unquote(cluster), node, unquote(code)) end)
    end
  end

  setup do
    cluster = PeerCluster.start([:a, :b, :c], apps: [:shop])
    on_exit(fn -> PeerCluster.stop(cluster) end)
    stores = [Cart, Tokens.Store, Scores.Store, Keys.Store, Sessions.Store]
    on(cluster, hd(cluster.nodes), Enum.each(stores, &send(&1, :first?)))
    everywhere(cluster, Enum.all?(stores, & &1.ready?()))
    %{cluster: cluster}
  end

  test "callers on all nodes lose no write", %{cluster: cluster} do
    write =
      on(cluster, hd(cluster.nodes), fn i ->
        id = "#{node()} #{i}"
        :ok = Cart.put(~D[2020-01-01], id, i)
        :ok = Tokens.revoke(id, System.os_time(:second))
        :ok = Scores.put(:board, id, i)
        :ok = Sessions.put(id, i)
        {:error, :busy} = Keys.once(id, fn -> {:error, :busy} end)
        {:ok, ^i} = Keys.once(id, fn -> {:ok, i} end)
        :ok = Likes.add(:post)
        :ok = Views.add(1)
        :ok = Counter.add(:sockets)
        :ok = Table.put(i, id)
        :ok = Values.update(:seats, &((&1 || 0) + 1))
        for _ <- 1..5, do: :ok = Limiter.check(:anna)
      end)

    run = &on(cluster, &1, Stream.run(Task.async_stream(1..40, write, timeout: :infinity)))
    Stream.run(Task.async_stream(cluster.nodes, run, max_concurrency: 3, timeout: :infinity))
    model = for node <- cluster.nodes, i <- 1..40, into: %{}, do: {"#{node} #{i}", i}

    everywhere(cluster, Cart.items(~D[2020-01-01]) == model)
    everywhere(cluster, Map.new(Scores.top(:board, 200)) == model)
    everywhere(cluster, Likes.total(:post) == 120 and Views.total(Shared.Crdt) == 120)
    everywhere(cluster, Counter.total(:sockets) == 120 and Values.get(:seats) == 120)
    everywhere(cluster, length(:ets.match(Limiter, {{:_, :anna, :_}, 200})) == 3)
    for node <- cluster.nodes, do: assert({:error, _} = on(cluster, node, Limiter.check(:anna)))

    everywhere(
      cluster,
      Enum.all?(model, fn {id, i} ->
        Tokens.revoked?(id) and not Tokens.revoked?("other") and Sessions.get(id) == i and
          Keys.once(id, fn -> {:error, :ran} end) == {:ok, i} and
          Scores.rank(:board, id) == (40 - i) * 3 + 1 and length(Table.lookup(i)) == 3
      end)
    )
  end

  test "the last write before a graceful stop reaches the others", %{cluster: cluster} do
    [a | others] = cluster.nodes
    on(cluster, a, Sessions.put("anna", 1))
    everywhere(cluster, Sessions.get("anna") == 1)

    for {child, module, function, arguments} <- [
          {Cart, Cart, :put, ["anna", :tea, 1]},
          {Sessions.Store, Sessions, :delete, ["anna"]},
          {Likes, Likes, :add, [:post]},
          {Shared, Views, :add, [1]}
        ] do
      on(cluster, a, [
        apply(module, function, arguments),
        :ok = Supervisor.terminate_child(Shop.Supervisor, child)
      ])
    end

    rest = %{cluster | nodes: others}
    everywhere(rest, Cart.items("anna") == %{tea: 1} and Sessions.get("anna") == nil)
    everywhere(rest, Likes.total(:post) == 1 and Views.total(Shared.Crdt) == 1)
  end

  test "a crashed server or replica restarts with the data", %{cluster: cluster} do
    [a, b, c] = cluster.nodes
    on(cluster, a, for(i <- 1..300, do: {Cart.put("anna", i, 1), Likes.add(:post)}))

    for {node, name} <- [{a, Cart}, {b, Likes}, {c, Cart.Map}, {c, Likes.Map}] do
      everywhere(cluster, map_size(Cart.items("anna")) == 300 and Likes.total(:post) == 300)
      old = on(cluster, node, tap(Process.whereis(name), &Process.exit(&1, :kill)))
      everywhere(cluster, Process.whereis(name) not in [nil, old])
      on(cluster, node, Supervisor.count_children(Shop.Supervisor))
    end

    everywhere(cluster, map_size(Cart.items("anna")) == 300 and Likes.total(:post) == 300)
  end

  test "senders stop with a server that stops normally", %{cluster: cluster} do
    a = hd(cluster.nodes)
    :ok = on(cluster, a, Table.put(:key, 1))
    assert [_, _] = senders = on(cluster, a, Map.values(:sys.get_state(Table)))
    :ok = on(cluster, a, GenServer.stop(Table))
    PeerCluster.eventually!(fn -> on(cluster, a, not Enum.any?(senders, &Process.alive?/1)) end)
  end

  test "an update works while the nodes run different code", %{cluster: cluster} do
    [a, b, _without_the_module] = cluster.nodes

    for {node, step} <- [{a, 1}, {b, 2}] do
      add = "def add, do: &((&1 || 0) + #{step})"
      on(cluster, node, Code.compile_string("defmodule Seats do #{add} end"))
    end

    # Every node has the outer function's code.
    wrapped = on(cluster, b, then(Seats.add(), fn add -> fn seats -> add.(seats) end end))
    on(cluster, b, for(key <- 1..20, do: :ok = Values.update(key, wrapped)))

    run = &on(cluster, &1, for(_ <- 1..5, key <- 1..20, do: Values.update(key, Seats.add())))
    Stream.run(Task.async_stream([a, b], run, timeout: :infinity))

    assert on(cluster, a, Enum.map(1..20, fn key -> Values.get(key) end)) ==
             List.duplicate(17, 20)
  end

  test "the tracker lists a process on every node until it exits", %{cluster: cluster} do
    [a, b, _c] = cluster.nodes
    for node <- cluster.nodes, do: PeerCluster.start_child(cluster, node, Online)
    subscribe = on(cluster, b, fn -> Phoenix.PubSub.subscribe(Shop.PubSub, "room") end)
    watcher = on(cluster, b, spawn(fn -> subscribe.() && Process.sleep(:infinity) end))
    {:ok, user} = on(cluster, a, Agent.start(fn -> Online.track("room", "anna", %{}) end))
    everywhere(cluster, match?([{"anna", _meta}], Online.list("room")))
    on(cluster, a, Agent.stop(user))
    everywhere(cluster, Online.list("room") == [])

    assert {:messages, [{:presence_diff, [{"anna", _}], []}, {:presence_diff, [], [{"anna", _}]}]} =
             on(cluster, b, Process.info(watcher, :messages))
  end
end
