version(6)

alias MyApp.Thing

# Not promised: one process for an id during a cut, or its state. That is lost with its node, and
# on one side when a partition heals.
drill "each id has one process after each fault" do
  setup do
    for id <- 1..6, do: Thing.call(id, {:put, :seen, true})
  end

  # Every node keeps calling, so each side of a cut starts its own processes.
  always "each id gets a reply" do
    Enum.all?(1..6, &(Thing.call(&1, {:put, :seen, true}) == :ok))
  end

  observe do
    for id <- 1..6, do: Thing.call(id, {:get, :seen})
    nodes = [node() | Node.list()]
    supervisor = Thing.Supervisor
    counts = :erpc.multicall(nodes, Supervisor, :count_children, [supervisor], 5_000)
    Enum.sum(for {:ok, %{active: active}} <- counts, do: active)
  end
end
