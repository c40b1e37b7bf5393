version 4

drill "only a majority has a leader" do
  nodes 5

  steps do
    leaders = fn side -> Enum.filter(side, &on(&1, Election.leader?())) end

    sole_leader = fn side ->
      case leaders.(side) do
        [leader] -> leader
        _ -> nil
      end
    end

    # Split 3 | 2, with the leader on the smaller side.
    first = wait_until(sole_leader.(nodes()))
    {three, [other]} = Enum.split(nodes() -- [first], 3)
    two = [first, other]
    cut(three, two)
    second = wait_until(sole_leader.(three))
    assert leaders.(two) == []

    # Kill the new leader. Two of five are no majority, so neither side may elect.
    kill(second)

    for _ <- 1..10 do
      Process.sleep(500)
      assert leaders.(running_nodes()) == []
    end

    # With that node back, the three elect again.
    restart(second)
    wait_until(sole_leader.(three))
    assert leaders.(two) == []

    heal()
    wait_until(sole_leader.(nodes()))
  end
end
