defmodule Shop.WritesTest do
  use ExUnit.Case

  import Shop.PeerCluster, only: [call: 5, eventually!: 1, start_child: 3]

  alias Shop.{Cart, PeerCluster}

  defp put_old(owner, item),
    do: DeltaCrdt.put(Cart.Map, {owner, item}, {1, System.os_time(:millisecond) - :timer.hours(2)})

  defp expire(max_age) do
    send(Cart, {:expire, max_age})
    :sys.get_state(Cart, :infinity)
  end

  defp keys(owner), do: for({key, _value} <- DeltaCrdt.to_map(Cart.Map), is_tuple(key), elem(key, 0) == owner, do: key)

  defp start_cluster do
    cluster = PeerCluster.start([:a, :b], apps: [:delta_crdt])
    on_exit(fn -> PeerCluster.stop(cluster) end)
    cluster
  end

  test "a removal renews the other items, and leaves no key behind" do
    for owner <- ~w(active idle emptied cleared), item <- [:book, :pen], do: put_old(owner, item)
    for owner <- ~w(active emptied cleared), do: Cart.delete(owner, :pen)
    Cart.delete("emptied", :book)
    Cart.clear("cleared")
    expire(:timer.hours(1))
    assert Cart.items("active") == %{book: 1}
    assert Enum.flat_map(~w(idle emptied cleared), &keys/1) == []
    expire(-1_000)
    assert keys("active") == []
  end

  test "an item that is written during the clearing stays" do
    for item <- [:book, :pen], do: put_old("late", item)
    replica = Process.whereis(Cart.Map)
    queued? = fn text -> inspect(Process.info(replica, :messages), limit: :infinity) =~ text end
    :sys.suspend(replica)
    write = Task.async(fn -> Cart.put("late", :book, 2) end)
    eventually!(fn -> queued?.(":book") end)
    clearing = Task.async(fn -> expire(:timer.hours(1)) end)
    eventually!(fn -> queued?.(":pen") end)
    :sys.resume(replica)
    Task.await_many([write, clearing], :infinity)
    assert Cart.items("late") == %{book: 2}
  end

  test "of two concurrent writes, the later wins, also on the younger node" do
    %{nodes: [a, b]} = cluster = start_cluster()
    cluster = cluster |> PeerCluster.kill(b) |> PeerCluster.restart(b)
    on_exit(fn -> PeerCluster.stop(cluster) end)
    empty = Cart.Type.compress_dots(Cart.Type.new())
    writes = for {node, value} <- [{a, :first}, {b, :last}], do: call(cluster, node, Cart.Type, :add, [:key, value, node, empty])
    assert Cart.Type.read(Enum.reduce(writes, empty, &Cart.Type.join(&2, &1, [:key]))) == %{key: :last}
  end

  # The second node has no `Neighbours`, as just after its CRDT has started.
  test "a CRDT with the default options keeps all keys" do
    %{nodes: [a, b] = nodes} = cluster = start_cluster()
    for node <- nodes, do: start_child(cluster, node, {DeltaCrdt, crdt: DeltaCrdt.AWLWWMap, name: Plain})
    call(cluster, a, DeltaCrdt, :merge, [Plain, Map.new(1..1_000, &{&1, true})])
    start_child(cluster, a, {Cart.Neighbours, Plain})
    eventually!(fn -> map_size(call(cluster, b, DeltaCrdt, :to_map, [Plain])) == 1_000 end)
    for node <- nodes, do: assert(call(cluster, node, :sys, :get_state, [Plain]).max_sync_size == :infinite)
  end
end
