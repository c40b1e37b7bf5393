defmodule Shop.NodesTest do
  use ExUnit.Case

  import Shop.PeerCluster, only: [call: 5, eventually!: 1, eventually!: 2]
  alias Shop.{ClusterRegistry, Nodes, PeerCluster, Room}

  @supervisor Shop.RoomSupervisor

  setup do
    cluster = PeerCluster.start([:a, :b], apps: [:shop])
    on_exit(fn -> PeerCluster.stop(cluster) end)
    [a, b] = cluster.nodes
    %{cluster: cluster, a: a, b: b, on: &call(cluster, &1, &2, &3, &4)}
  end

  test "simultaneous opens lose no join", %{a: a, b: b, on: on} do
    for id <- 1..50 do
      assert on.(a, Nodes, :join_together, [[a, b, a, b], id]) == List.duplicate({:ok, :ok}, 4)
      assert length(on.(b, Room, :users, [id])) == 4
    end
  end

  test "another node finds, lists and stops a room", %{cluster: cluster, a: a, b: b, on: on} do
    pid = on.(a, Room, :open, [:left])
    on.(b, Room, :open, [:right])
    assert {:ok, _} = on.(a, Nodes, :in_room, [:left, :register, [Shop.Rooms, :alias, 7]])

    # Like a remote shell, it has no registry.
    bare = PeerCluster.add(%{cluster | options: Keyword.delete(cluster.options, :apps)}, :c)
    on_exit(fn -> PeerCluster.stop(bare) end)

    from_b = &on.(b, ClusterRegistry, &1, &2)
    assert from_b.(:lookup, [Shop.Rooms, :alias]) == [{pid, 7}]
    assert from_b.(:register, [Shop.Rooms, :alias, 8]) == {:error, {:already_registered, pid}}
    assert from_b.(:match, [Shop.Rooms, :alias, 7]) == [{pid, 7}]
    assert on.(b, Nodes, :dispatch, [:alias]) == [{pid, 7}]
    keys = from_b.(:select, [Shop.Rooms, [{{:"$1", :_, :_}, [], [:"$1"]}]])
    assert Enum.sort(keys) == [:alias, :left, :right]
    assert from_b.(:count, [Shop.Rooms]) == 3
    assert {:undefined, pid, :worker, [Room]} in from_b.(:which_children, [@supervisor])
    assert from_b.(:count_children, [@supervisor]).active == 2

    from_b.(:send, [{Shop.Rooms, :left}, {:join, :by_message}])
    eventually!(fn -> on.(b, Room, :users, [:left]) == [:by_message] end)

    assert from_b.(:alive?, [pid])
    assert from_b.(:terminate_child, [@supervisor, pid]) == :ok
    refute from_b.(:alive?, [pid])
    assert node(on.(b, Room, :open, [:left])) == b

    other = on.(a, Room, :open, [:other])
    PeerCluster.kill(cluster, a)
    refute from_b.(:alive?, [other])
    assert from_b.(:terminate_child, [@supervisor, other]) == {:error, :not_found}
    assert node(on.(b, Room, :open, [:other])) == b
  end

  test "a key that is given up is free on every node", %{a: a, b: b, on: on} do
    for node <- [a, b], do: on.(node, Room, :open, [node])
    in_room = &on.(&1, Nodes, :in_room, [&1, &2, &3])
    for key <- [:one, :two], do: {:ok, _} = in_room.(a, :register, [Shop.Rooms, key, nil])

    assert in_room.(a, :unregister, [Shop.Rooms, :one]) == :ok
    eventually!(fn -> length(on.(b, :global, :registered_names, [])) == 3 end)

    on.(a, Code, :eval_string, [
      "GenServer.call(Shop.Room.via(node()), {:run, fn -> Registry.unregister(Shop.Rooms, :two) end})"
    ])

    assert {:ok, _} = in_room.(b, :register, [Shop.Rooms, :two, nil])
  end

  test "a lookup passes over a dead process that is still listed", %{a: a, b: b, on: on} do
    assert on.(a, Nodes, :kill_unnoticed, [:room]) == :ok
    pid = on.(b, Room, :open, [:room])
    assert on.(a, ClusterRegistry, :lookup, [Shop.Rooms, :room]) == [{pid, nil}]
  end

  test "a restart that finds its key taken leaves the other rooms running", %{a: a, b: b, on: on} do
    [crashing, bystander] = for id <- [:crashing, :bystander], do: on.(a, Room, :open, [id])
    on.(a, :sys, :suspend, [@supervisor])
    on.(a, Process, :exit, [crashing, :kill])
    reopened = on.(b, Room, :open, [:crashing])
    on.(a, :sys, :resume, [@supervisor])

    children = fn -> on.(a, DynamicSupervisor, :which_children, [@supervisor]) end
    eventually!(fn -> children.() == [{:undefined, bystander, :worker, [Room]}] end, 10_000)
    assert on.(a, Room, :open, [:crashing]) == reopened
  end

  test "a heal keeps the older room, and stops the younger", %{
    cluster: cluster,
    a: a,
    b: b,
    on: on
  } do
    pairs = for {node, other} <- [{a, b}, {b, a}], n <- 1..5, do: {node, other, {node, n}}
    older = for {node, _, id} <- pairs, do: on.(node, Room, :open, [id])
    {:ok, loose} = on.(a, GenServer, :start, [Room, [], [name: Room.via(:loose)]])

    cluster = PeerCluster.cut(cluster, [a], [b])
    for {_, other, id} <- pairs, do: assert(node(on.(other, Room, :open, [id])) == other)
    {:ok, loose_copy} = on.(b, GenServer, :start, [Room, [], [name: Room.via(:loose)]])
    PeerCluster.heal(cluster)

    running = fn ->
      for {_, pid, _, _} <- on.(a, ClusterRegistry, :which_children, [@supervisor]), do: pid
    end

    eventually!(fn -> Enum.sort(running.()) == Enum.sort(older) end, 10_000)
    eventually!(fn -> not on.(b, Process, :alive?, [loose_copy]) end, 10_000)
    assert for({_, other, id} <- pairs, do: on.(other, Room, :open, [id])) == older
    assert on.(b, GenServer, :whereis, [Room.via(:loose)]) == loose
  end

  test "a name that :global has lost comes back", %{a: a, b: b, on: on} do
    [alone, older] = for id <- [:alone, :twice], do: on.(a, Room, :open, [id])

    for name <- on.(a, :global, :registered_names, []),
        do: on.(a, :global, :unregister_name, [name])

    on.(b, Room, :open, [:twice])

    found = fn -> for id <- [:alone, :twice], do: on.(b, GenServer, :whereis, [Room.via(id)]) end
    eventually!(fn -> found.() == [alone, older] end)
  end

  test "a node that has just connected finds the rooms", %{cluster: cluster, a: a, b: b, on: on} do
    PeerCluster.cut(cluster, [a], [b])
    pid = on.(a, Room, :open, [:room])

    for {node, other} <- [{a, b}, {b, a}],
        do: on.(node, Node, :set_cookie, [other, cluster.cookie])

    assert on.(b, Nodes, :lookup_on_connect, [a, :room]) == pid
  end

  test "while a node is silent, the rooms of other nodes answer, and a start waits", %{
    a: a,
    b: b,
    on: on
  } do
    on.(b, Room, :join, [:running, :early])
    os_pid = on.(a, System, :pid, [])
    {_, 0} = System.cmd("sh", ["-c", "kill -STOP #{os_pid}"])
    start = Task.async(fn -> on.(b, Room, :join, [:new, :late]) end)

    try do
      assert on.(b, Room, :users, [:running]) == [:early]
      assert Task.yield(start, 500) == nil
    after
      System.cmd("sh", ["-c", "kill -CONT #{os_pid}"])
    end

    assert Task.await(start, :infinity) == :ok
    assert on.(a, Room, :users, [:new]) == [:late]
  end
end
