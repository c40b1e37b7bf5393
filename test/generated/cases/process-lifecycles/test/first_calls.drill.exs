version(5)

alias Shop.{Game, Room}

drill "simultaneous first calls keep every write" do
  steps timeout: "2m" do
    wait_until(on(nodes(), length(:syn.subcluster_nodes(:registry, :game)) == 2))
    wait_until(on(nodes(), length(:pg.get_members(Room.Ring.Scope, :ready)) == 3))
    assert on(:a, lost_writes(Game), timeout: "60s") == []
    assert on(:a, lost_writes(Room), timeout: "60s") == []
    assert on(:b, Enum.all?(301..330, &starts_here?/1))

    # As a node with earlier code, this one cannot arbitrate.
    on(:c, :code.del_path(:shop))
    on(:c, :code.delete(Game))
    assert on(:b, Enum.all?(331..360, &starts_here?/1))
  end
end

def lost_writes(module) do
  nodes = [node() | Node.list()]

  for id <- 1..300 do
    calls = for node <- nodes, do: :erpc.send_request(node, module, :call, [id, {:put, node, 1}])
    for call <- calls, do: :ok = :erpc.receive_response(call, 15_000)
  end

  for id <- 1..300, node <- nodes, module.call(id, {:get, node}) != 1, do: {id, node}
end

def starts_here?(id) do
  :ok = Game.call(id, {:put, :seen, true})
  node(:syn.whereis_name({:game, id})) == node()
end
