version(6)

alias MyApp.Thing

# Not promised: a write whose node stops before it has synced, or a current total.
drill "the writes of both sides of a cut are merged" do
  scenarios([:cut, :freeze, :clock])

  write do
    Thing.add(i)
  end

  observe do
    keys = Enum.uniq(:ets.match(Thing.Copy, {{:"$1", :_}, :_}))
    for [key] <- keys, _count <- 1..Thing.total(key)//1, do: String.to_integer(key)
  end
end

drill "what has been synced survives the loss of each node" do
  scenarios([:kill, :rolling, :replace])

  setup do
    Thing.add("drill", 7)
  end

  observe do
    Thing.total("drill")
  end
end

drill "a silent node with full links blocks no write" do
  steps do
    cut(:c, traffic: true)

    for count <- 1..2 do
      assert on(:a, Thing.add("drill")) == :ok
      wait_until(on(:b, Thing.total("drill")) == count)
    end

    # A blocked call would have returned only when the link closed.
    assert node_name(:c) in on(:a, Node.list())
    heal()
    wait_until(on(:c, Thing.total("drill")) == 2)
  end
end
