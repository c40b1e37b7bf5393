version(6)

alias MyApp.Thing

# Not promised: the users of the other side during a cut, or those of a node that stops.
drill "every node lists the users of both sides after a cut" do
  scenarios([:cut, :freeze])

  # An entry lives as long as its process.
  write do
    Agent.start(fn -> :ok = Thing.track("drill", i) end)
  end

  observe do
    Map.keys(Thing.online("drill"))
  end
end
