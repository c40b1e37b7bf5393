version(6)

alias MyApp.Thing

# Not promised: the entries of the other side during a cut, or those of a node that stops.
drill "every node has the entries of both sides after a cut" do
  scenarios([:cut, :freeze, :clock])

  write do
    Thing.put(i, true)
  end

  observe do
    List.flatten(:ets.match(Thing, {{:_, :"$1"}, true, :_}))
  end
end

drill "a silent node with full links blocks no write" do
  steps do
    cut(:c, traffic: true)

    for value <- 1..2 do
      assert on(:a, Thing.put(:drill, value)) == :ok
      wait_until(on(:b, Thing.lookup(:drill)) == [{node_name(:a), value}])
    end

    # A blocked call would have returned only when the link closed.
    assert node_name(:c) in on(:a, Node.list())
    heal()
    wait_until(on(:c, Thing.lookup(:drill)) == [{node_name(:a), 2}])
  end
end
