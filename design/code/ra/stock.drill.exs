version(1)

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
