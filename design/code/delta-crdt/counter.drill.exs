version(1)

alias MyApp.Thing

# Not promised: a write whose node stops before it has synced, or a current total.
drill "the writes of both sides of a cut are merged" do
  scenarios([:cut, :freeze, :clock])

  write do
    Thing.add(i)
  end

  observe do
    keys = Enum.uniq(:ets.match(Thing.Copy, {{:"$1", :_}, :_}))

    for [key] <- keys, _count <- 1..Thing.total(key)//1 do
      String.to_integer(key)
    end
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
