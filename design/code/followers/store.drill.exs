version(1)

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
