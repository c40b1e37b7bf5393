version 1

alias Proofs.{Carts, Devices, Owners, Pair, Shelf, Visits}

defp members, do: Enum.sort([node() | Node.list()])
defp on_each(module, function, args), do: Enum.map(members(), &:erpc.call(&1, module, function, args))

# Runs in a process that lives on, with those that it links to.
defp lasting(fun) do
  {:ok, agent} = Agent.start(fun)
  Agent.get(agent, & &1)
end

defp replica(node) do
  options = [DeltaCrdt.AWLWWMap, [max_sync_size: :infinite]]
  {:ok, agent} = :erpc.call(node, Agent, :start, [DeltaCrdt, :start_link, options])
  {:ok, crdt} = Agent.get(agent, Function, :identity, [])
  crdt
end

drill "bugs that show in a cluster without faults" do
  nodes 3
  scenarios [:boot]
  settle "20s"

  setup do
    on_each(Carts, :connect, [])
    for node <- members(), do: :erpc.call(node, Carts, :put, [node, [:tea]])

    {one, other} = lasting(&Pair.start/0)
    DeltaCrdt.put(one, :from_one, 1)
    DeltaCrdt.put(other, :from_other, 1)

    devices = lasting(fn -> Devices.start(Map.new(1..1_000, &{&1, :online})) end)

    # Each replica counts a visit before it has seen those of the others.
    counters = Enum.map(members(), &replica/1)
    for crdt <- counters, do: :erpc.call(node(crdt), Visits, :visit, [crdt])
    for crdt <- counters, do: DeltaCrdt.set_neighbours(crdt, counters -- [crdt])

    Shelf.add(:tea)
    Shelf.view(:tea)
  end

  eventually "hash-ring-forgets-self", match?([_], Enum.uniq(on_each(Owners, :of, [:key])))
  eventually "crdt-neighbours-overwrite", Enum.sort(Carts.users()) == members()
  eventually "crdt-one-way-neighbours", Enum.all?([one, other], &(Pair.size(&1) == 2))
  eventually "crdt-sync-size-limited", Enum.all?(devices, &(Devices.count(&1) == 1_000))
  eventually "crdt-read-modify-write", Enum.all?(counters, &(Visits.count(&1) == 3))
  eventually "pubsub-message-unhandled", Shelf.items() == [:tea]
end
