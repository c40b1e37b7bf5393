version(6)

alias MyApp.Thing

# Not promised: one worker during a cut, or its state after it has moved.
drill "the worker runs once after each fault" do
  setup do
    Thing.start_child({Thing.Worker, :singleton})
  end

  observe do
    GenServer.call(Thing.via(:singleton), :state)
  end
end
