# Fails with: "crdt-one-way-neighbours" does not become true
defmodule Proofs.Pair do
  def size(crdt), do: map_size(DeltaCrdt.to_map(crdt))

  def start do
    {:ok, a} = DeltaCrdt.start_link(DeltaCrdt.AWLWWMap, max_sync_size: :infinite)
    {:ok, b} = DeltaCrdt.start_link(DeltaCrdt.AWLWWMap, max_sync_size: :infinite)
    DeltaCrdt.set_neighbours(a, [b])
    {a, b}
  end
end
