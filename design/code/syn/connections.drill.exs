version(6)

alias MyApp.Thing

# Not promised: the connections of the other side during a cut, or those of a node that stops.
drill "every node finds each connection after a cut" do
  scenarios([:cut, :freeze])

  setup do
    for {node, id} <- Enum.with_index([node() | Node.list()]) do
      {:ok, _pid} = :erpc.call(node, Agent, :start, [Thing, :register, [id]], 5_000)
    end
  end

  observe do
    for id <- 0..length(Node.list()), do: is_pid(Thing.newest(id))
  end
end
