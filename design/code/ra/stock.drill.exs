version(6)

alias MyApp.Thing

# Not promised: a reply on the minority side, or that a command that timed out has no effect.
drill "no acknowledged delivery or reservation is lost or applied twice" do
  setup do
    Thing.Raft.form()
  end

  # One unit of an item of its own is delivered, and then reserved.
  write do
    with :ok <- Thing.deliver(i, i, 1), do: Thing.reserve(i, i, 1)
  end

  # An order counts again for each unit that a repeated delivery has left in stock.
  observe do
    servers = for node <- [node() | Node.list()], do: {:thing, node}
    {:ok, data, _leader} = :ra.consistent_query(servers, {:maps, :get, [:data]})
    for {order, _items} <- data.reserved, _unit <- 0..data.stock[order], do: order
  end
end

drill "stock survives a late reservation, and the loss of a disk and then of a node" do
  steps timeout: "5m" do
    on(:a, Thing.Raft.form(), timeout: "30s")
    wait_until(on(:a, Thing.deliver(1, "seat", 10)) == :ok)

    # The link holds the reservation until after the release.
    wait_until(on(:c, Thing.available("seat")) == {:ok, 10})
    cut(:c, noticed: false)
    assert on(:c, Thing.reserve(1, "seat", 10), timeout: "30s") == {:error, :unknown}
    wait_until(on(:a, Thing.release(1)) == :ok)
    heal()
    wait_until(on(:c, Thing.reserve(2, "seat", 4)) == :ok)

    emptied = node_name(:c)
    restart(:c, disk: :empty)
    wait_until(on(:b, Thing.Raft.replace(emptied), timeout: "2m") == :ok, timeout: "2m")
    kill(:a)
    wait_until(on(:c, Thing.available("seat")) == {:ok, 6}, timeout: "1m")
  end
end

drill "stock survives a kill of all nodes" do
  scenarios([:kill_all])

  setup do
    Thing.Raft.form()
  end

  write do
    with :ok <- Thing.deliver(i, i, 1), do: Thing.reserve(i, i, 1)
  end

  observe do
    servers = for node <- [node() | Node.list()], do: {:thing, node}
    {:ok, data, _leader} = :ra.consistent_query(servers, {:maps, :get, [:data]})
    for {order, _items} <- data.reserved, _unit <- 0..data.stock[order], do: order
  end
end
