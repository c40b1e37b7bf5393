version(6)

alias MyApp.Thing

# Not promised: the names of the other side during a cut, or those of a node that stops.
drill "every node finds each name and its metadata after a cut" do
  scenarios([:cut, :freeze])

  # An entry lives as long as its process.
  setup do
    for {node, name} <- Enum.with_index([node() | Node.list()]) do
      {:ok, _pid} = :erpc.call(node, Agent, :start, [Thing, :put, [name, :meta]], 5_000)
    end
  end

  observe do
    for name <- 0..length(Node.list()) do
      with {:ok, _pid, meta} <- Thing.fetch(name), do: meta
    end
  end
end
