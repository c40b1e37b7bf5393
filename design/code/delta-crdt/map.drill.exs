version(1)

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
