version(1)

alias MyApp.Thing

# Not promised: updates to one key on both sides of a cut. The newer version wins.
drill "values survive the loss of one node at a time" do
  # One more than the copies, so that they have to move.
  nodes(4)

  setup do
    for key <- 1..20, do: Thing.update(key, fn _old -> key end)
  end

  observe do
    for key <- 1..20, do: Thing.get(key)
  end
end
