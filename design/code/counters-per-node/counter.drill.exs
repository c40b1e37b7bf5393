version(1)

alias MyApp.Thing

# Not promised: the counts of the other side during a cut, or those of a node that stops.
drill "each count is in the total of every node, once, after a cut" do
  scenarios([:cut, :freeze])

  write do
    Thing.add(i)
  end

  observe do
    keys = Enum.uniq(:ets.match(Thing, {{:"$1", :_}, :_}))
    for [key] <- keys, _count <- 1..Thing.total(key)//1, do: key
  end
end
