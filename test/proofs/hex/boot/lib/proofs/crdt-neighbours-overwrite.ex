# Fails with: "crdt-neighbours-overwrite" does not become true
defmodule Proofs.Carts do
  @options [crdt: DeltaCrdt.AWLWWMap, name: __MODULE__, max_sync_size: :infinite]

  def child_spec(_), do: DeltaCrdt.child_spec(@options)
  def put(user, items), do: DeltaCrdt.put(__MODULE__, user, items)
  def users, do: Map.keys(DeltaCrdt.to_map(__MODULE__))

  def connect do
    for node <- Node.list() do
      DeltaCrdt.set_neighbours(__MODULE__, [{__MODULE__, node}])
    end
  end
end
