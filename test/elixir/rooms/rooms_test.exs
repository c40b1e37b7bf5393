defmodule RoomsTest do
  use ExUnit.Case, async: false

  import MyApp.PeerCluster, only: [call: 5, eventually!: 1]

  alias MyApp.PeerCluster

  test "two nodes share their rooms, also through a cut" do
    cluster = PeerCluster.start([:a, :b])
    on_exit(fn -> PeerCluster.stop(cluster) end)
    [a, b] = nodes = cluster.nodes
    for node <- nodes, do: PeerCluster.start_child(cluster, node, Rooms)
    for node <- nodes, do: :ok = call(cluster, node, :global, :sync, [])

    whereis = &call(cluster, &1, Process, :whereis, [&2])
    mount = &call(cluster, &1, Rooms.Page, :mount, [%{"id" => &2}, %{"member" => whereis.(&1, :init)}, nil])
    event = &call(cluster, &1, Rooms.Page, :handle_event, [&2, &3, nil])
    members = fn node, id -> Enum.sort(Enum.map(call(cluster, node, Rooms.Room, :members, [id]), &node/1)) end

    assert mount.(a, :left) == :ok
    assert mount.(b, :right) == :ok
    assert mount.(a, :closed) == :ok
    assert event.(b, "list", %{}) == {[:closed, :left, :right], 3}
    assert Enum.map(nodes, &call(cluster, &1, Rooms, :measure, [])) == [2, 1]
    assert event.(b, "close", %{"id" => :closed}) == :ok
    eventually!(fn -> event.(b, "list", %{}) == {[:left, :right], 2} end)

    for id <- 1..10 do
      assert Task.await_many(for(node <- nodes, do: Task.async(fn -> mount.(node, id) end)), :infinity) == [:ok, :ok]
      assert members.(b, id) == [a, b]
    end

    [{crashed, _}] = call(cluster, a, Registry, :lookup, [Rooms.Names, :left])
    call(cluster, a, Process, :exit, [crashed, :kill])
    eventually!(fn -> match?([{pid, _}] when pid != crashed, call(cluster, a, Registry, :lookup, [Rooms.Names, :left])) end)
    assert mount.(a, :left) == :ok

    supervisors = Enum.map(nodes, &whereis.(&1, Rooms.Supervisor))
    cluster = PeerCluster.cut(cluster, [a], [b])
    for node <- nodes, do: assert(mount.(node, :both) == :ok)
    PeerCluster.heal(cluster)

    running = &call(cluster, &1, DynamicSupervisor, :count_children, [Rooms.Supervisor]).active
    eventually!(fn -> running.(a) + running.(b) == 13 end)
    for node <- nodes, do: :ok = call(cluster, node, :global, :sync, [])
    assert {members.(a, :both), members.(b, :both)} == {[a], [a]}
    assert {members.(b, :left), members.(a, :right)} == {[a], [b]}
    assert Enum.map(nodes, &whereis.(&1, Rooms.Supervisor)) == supervisors
  end
end
