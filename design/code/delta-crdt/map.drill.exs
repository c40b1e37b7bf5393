version(6)

alias MyApp.Thing

# Not promised: a write whose node stops before it has synced, or both of two concurrent writes to
# one item.
drill "the writes of both sides of a cut are merged" do
  scenarios([:cut, :freeze, :clock])

  write do
    Thing.put("drill", i, true)
  end

  observe do
    Map.keys(Thing.items("drill"))
  end
end

drill "what has been synced survives the loss of each node" do
  scenarios([:kill, :rolling, :replace])

  setup do
    Thing.put("drill", "book", 2)
  end

  observe do
    Thing.items("drill")
  end
end

drill "a silent node with full links blocks no write" do
  steps do
    cut(:c, traffic: true)

    for count <- 1..2 do
      assert on(:a, Thing.put("drill", :book, count)) == :ok
      wait_until(on(:b, Thing.items("drill")) == %{book: count})
    end

    # A blocked call would have returned only when the link closed.
    assert node_name(:c) in on(:a, Node.list())
    heal()
    wait_until(on(:c, Thing.items("drill")) == %{book: 2})
  end
end

drill "reads and writes are eventually consistent through a cut" do
  scenarios([:cut])
  consistency(:eventual)
  put(Thing.put("drill", key, i))
  get(Thing.items("drill")[key])
end
