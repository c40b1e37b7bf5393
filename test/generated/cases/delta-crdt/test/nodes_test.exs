defmodule Shop.NodesTest do
  use ExUnit.Case

  import Shop.PeerCluster, only: [call: 5, eventually!: 1, start_child: 3]

  alias Shop.{Cart, PeerCluster}

  test "carts of release 7720785 survive an upgrade, node by node" do
    cluster = stop_on_exit(PeerCluster.start([:a, :b, :c], apps: [:delta_crdt]))

    for node <- cluster.nodes do
      for file <- ~w(neighbours.ex map.ex),
          do: call(cluster, node, Code, :compile_file, [Path.expand(file, "priv/7720785")])

      start_child(cluster, node, Cart)
    end

    assert types(cluster) == [DeltaCrdt.AWLWWMap]
    call(cluster, hd(cluster.nodes), :erlang, :send, [Cart, :first?])

    {cluster, _items} =
      for node <- cluster.nodes, reduce: {cluster, shop(cluster, %{}, :old)} do
        {cluster, items} ->
          cluster = cluster |> PeerCluster.kill(node) |> PeerCluster.restart(node)
          cluster |> stop_on_exit() |> start_child(node, Cart)
          eventually!(fn -> call(cluster, node, Cart, :ready?, []) end)
          assert call(cluster, node, Cart, :items, ["anna"]) == items
          {cluster, shop(cluster, items, node)}
      end

    assert types(cluster) == [Cart.Type]
  end

  test "a restarted replica gets no message that was meant for its predecessor" do
    %{nodes: [a, b]} = cluster = stop_on_exit(PeerCluster.start([:a, :b], apps: [:delta_crdt]))
    [_cart, cart] = for node <- [a, b], do: start_child(cluster, node, Cart)
    call(cluster, a, Cart, :put, ["anna", :tea, 1])
    await(cluster, %{tea: 1})

    # The suspended forwarder holds a message while another process takes the replica's name.
    script = """
    [forwarder] = Enum.to_list(:sys.get_state(name).neighbours)
    monitor = Process.monitor(forwarder)
    :erlang.suspend_process(forwarder)
    send(forwarder, :rest_of_sync)
    old = Process.monitor({name, b})
    Process.exit(cart, :kill)
    receive do: ({:DOWN, ^old, _, _, _} -> :ok)
    successor = Node.spawn(b, :timer, :sleep, [:infinity])
    :erpc.call(b, Process, :register, [successor, name])
    :erlang.resume_process(forwarder)
    receive do: ({:DOWN, ^monitor, _, _, _} -> :ok)
    :erpc.call(b, Process, :info, [successor, :messages])
    """

    binding = [name: Cart.Map, b: b, cart: cart]
    {{:messages, messages}, _binding} = call(cluster, a, Code, :eval_string, [script, binding])
    refute :rest_of_sync in messages
  end

  test "a busy replica gets one sync, however many began meanwhile" do
    %{nodes: [a, b]} = cluster = stop_on_exit(PeerCluster.start([:a, :b], apps: [:delta_crdt]))
    options = [crdt: Cart.Type, name: :map, sync_interval: 3_600_000, max_sync_size: :infinite]
    for node <- [a, b], do: start_child(cluster, node, {DeltaCrdt, options})
    call(cluster, a, DeltaCrdt, :put, [:map, :tea, 1])
    call(cluster, b, :sys, :suspend, [:map])
    call(cluster, b, :sys, :log, [:map, {true, 1_000}])
    start_child(cluster, a, {Cart.Neighbours, :map})
    neighbours = fn -> Enum.to_list(call(cluster, a, :sys, :get_state, [:map]).neighbours) end
    eventually!(fn -> neighbours.() != [] end)

    for _interval <- 1..20, do: call(cluster, a, :erlang, :send, [:map, :sync])
    [forwarder] = neighbours.()
    call(cluster, b, :sys, :resume, [:map])
    eventually!(fn -> call(cluster, b, DeltaCrdt, :get, [:map, :tea]) == 1 end)

    eventually!(fn ->
      call(cluster, a, Process, :info, [forwarder, :messages]) == {:messages, []}
    end)

    {:ok, events} = call(cluster, b, :sys, :log, [:map, :get])
    assert Enum.count(events, &match?({:in, {:diff, _offer}}, &1)) == 1
  end

  # Each node adds items, and then changes and removes one of every node's.
  defp shop(%{nodes: nodes} = cluster, items, round) do
    added =
      for node <- nodes, item <- 0..79, into: items do
        call(cluster, node, Cart, :put, ["anna", {round, node, item}, 1])
        {{round, node, item}, 1}
      end

    # An old node can lose items if it changes a write before the earlier ones have arrived.
    await(cluster, added)

    changed =
      for {node, i} <- Enum.with_index(nodes), writer <- nodes, reduce: added do
        items ->
          call(cluster, node, Cart, :put, ["anna", {round, writer, i}, 2])
          call(cluster, node, Cart, :delete, ["anna", {round, writer, i + 3}])
          items |> Map.put({round, writer, i}, 2) |> Map.delete({round, writer, i + 3})
      end

    await(cluster, changed)
  end

  defp await(cluster, items) do
    for node <- cluster.nodes,
        do: eventually!(fn -> call(cluster, node, Cart, :items, ["anna"]) == items end)

    items
  end

  defp types(cluster) do
    for node <- cluster.nodes,
        uniq: true,
        do: call(cluster, node, :sys, :get_state, [Cart.Map]).crdt_module
  end

  defp stop_on_exit(cluster) do
    on_exit(:cluster, fn -> PeerCluster.stop(cluster) end)
    cluster
  end
end
