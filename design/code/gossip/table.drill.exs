version(1)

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
