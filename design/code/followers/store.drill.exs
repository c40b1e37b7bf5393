version(6)

alias MyApp.Thing

# Not promised: that a node's copy is current. It is compared once the cluster has settled.
drill "every acknowledged write reaches the copy of every node" do
  setup do
    Thing.Raft.form()
  end

  write do
    Thing.put(i, i, true)
  end

  # The table is this node's copy.
  observe do
    List.flatten(:ets.match(Thing, {{:key, :"$1"}, true}))
  end
end

drill "a node behind full links serves its copy, reports its age and catches up" do
  steps timeout: "5m" do
    on(:a, Thing.Raft.form(), timeout: "30s")
    wait_until(on(:a, Thing.put(1, "key", :first)) == :ok)
    wait_until(on(:c, Thing.get("key")) == :first)

    cut(:c, traffic: true)
    wait_until(on(:a, Thing.put(2, "key", :second)) == :ok, timeout: "1m")
    assert on(:c, Thing.put(3, "other", :late), timeout: "30s") == {:error, :unknown}
    assert on(:c, Thing.get("key") == :first and Thing.age() > 5_000)
    heal()
    wait_until(on(:c, Thing.get("key")) == :second, timeout: "1m")
  end
end

drill "every acknowledged write survives a kill of all nodes" do
  scenarios([:kill_all])

  setup do
    Thing.Raft.form()
  end

  write do
    Thing.put(i, i, true)
  end

  observe do
    List.flatten(:ets.match(Thing, {{:key, :"$1"}, true}))
  end
end
