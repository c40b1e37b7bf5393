version(6)

alias MyApp.Thing

# Not promised: the counts of the other side during a cut, or those of a node that stops.
drill "each count is in the total of every node, once, after a cut" do
  scenarios([:cut, :freeze])

  write do
    Thing.add(i)
  end

  observe do
    keys = for row <- :ets.tab2list(Thing), uniq: true, do: elem(elem(row, 0), 0)
    for key <- keys, _count <- 1..Thing.total(key)//1, do: key
  end
end

drill "totals move while a node is silent, and lose its counts when it dies" do
  steps do
    on(:c, Thing.add(:drill, 100))
    wait_until(on([:a, :b], Thing.total(:drill) == 100))
    cut(:c, traffic: true)

    for total <- 101..102 do
      on(:a, Thing.add(:drill))
      wait_until(on(:b, Thing.total(:drill)) == total)
    end

    # A blocked call would have returned only when the link closed.
    assert node_name(:c) in on(:a, Node.list())
    heal()
    kill(:c)
    wait_until(on([:a, :b], Thing.total(:drill) == 2))
  end
end
