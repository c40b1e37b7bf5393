version(6)

alias MyApp.Thing

# Not promised: one process for a name during a cut, or its state after it has moved.
drill "each process runs once and has its name after its node is lost" do
  scenarios([:kill, :rolling, :replace])

  setup do
    for id <- 1..6, do: Thing.start_child({Thing.Worker, id})
  end

  observe do
    for id <- 1..6, do: GenServer.call(Thing.via(id), :state)
  end
end

# Not promised: that Horde itself restarts a process that has run on both sides.
drill "each process runs once after a partition, if its callers start it" do
  scenarios([:meet, :cut, :kill, :freeze])

  observe do
    for id <- 1..6 do
      GenServer.whereis(Thing.via(id)) || Thing.start_child({Thing.Worker, id})
      GenServer.call(Thing.via(id), :state)
    end
  end
end
