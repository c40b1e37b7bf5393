version(5)

alias Shop.Thing

drill "members change without a lost write, and a write returns on a full link" do
  steps timeout: "5m" do
    [a, b, c] = Enum.map(nodes(), &node_name/1)
    assert {:error, _not_started} = on(:a, Thing.get(:key))

    # An empty node may be a member that lost its disk: a join must not start a second store there.
    assert on(:c, Thing.join(a), timeout: "40s") == {:error, :noproc}
    for name <- [:a, :b], do: until_ok(name, :form, [])
    assert on(:a, Thing.put(:key, 0)) == {:error, :not_joined}

    # The only copy, as a store of one member has it.
    assert on(:a, :khepri.put([:thing, "key"], 1)) == :ok
    assert on(:a, Thing.join(b), timeout: "40s") == {:error, :has_data}
    for other <- [:b, :c, :b], do: until_ok(other, :join, [a])
    until_ok(:a, :join, [b])
    assert on(:c, Thing.get(:key)) == {:ok, 1}

    restart(:c, disk: :empty)
    assert on(:c, Thing.put(:key, 0)) == {:error, :not_joined}
    assert {:error, _reason} = on(:a, Thing.join(c))
    until_ok(:c, :join, [a])
    assert on(:c, Thing.put(:key, 1, 2)) == :ok
    assert {:error, {:khepri, :mismatching_node, _}} = on(:c, Thing.put(:key, 1, 3))
    until_ok(:c, :put, [:record, {:p_data, 1}])
    assert on(:c, Thing.get(:record)) == {:ok, {:p_data, 1}}
    restart(:c)
    wait_until(on(:c, Thing.get(:key)) == {:ok, 2})

    # A leader that is cut off, with its whole log applied, would pass a fence.
    until_ok(:a, :put, [:price, 1])
    {:ok, _members, {:khepri, leading}} = on(:a, :ra.members({:khepri, node()}))
    {[leader], [writer, reader]} = Enum.split_with(nodes(), &(node_name(&1) == leading))
    assert on(leader, Thing.get_latest(:absent)) == {:ok, nil}
    assert on(leader, :khepri.fence(5_000)) == :ok
    cut(leader)
    until_ok(writer, :put, [:price, 2])
    assert on(reader, Thing.get_latest(:price)) == {:ok, 2}
    assert on(leader, Thing.get(:price)) == {:ok, 1}
    assert {:error, _no_quorum} = on(leader, Thing.get_latest(:price), timeout: "25s")
    heal()
    wait_until(on(leader, Thing.get_latest(:price), timeout: "25s") == {:ok, 2})

    # The former leader now follows, so it has to send a write over a link.
    until_ok(leader, :put, [:colour, :red])
    cut(leader, traffic: true)
    assert {:error, _unknown} = on(leader, Thing.put(:colour, :blue), timeout: "25s")
    assert on(leader, Thing.get(:colour), timeout: "25s") in [{:ok, :red}, {:error, :timeout}]
    heal()

    kill(:a)
    for _again <- 1..2, do: until_ok(:b, :remove, [a])
    assert on(:b, :khepri_cluster.nodes()) == {:ok, [b, c]}
  end
end

def until_ok(node, function, arguments),
  do: wait_until(on(node, apply(Thing, function, arguments), timeout: "40s") == :ok)
