version(1)

alias MyApp.Thing

# Not promised: one process for a name during a cut, or its state after it has moved.
drill "each process runs once and has its name after each fault" do
  setup do
    for id <- 1..6, do: Thing.start_child({Thing.Worker, id})
  end

  observe do
    for id <- 1..6, do: GenServer.call(Thing.via(id), :state)
  end
end
