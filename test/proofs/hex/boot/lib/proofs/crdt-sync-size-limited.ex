# Fails with: "crdt-sync-size-limited" does not become true
defmodule Proofs.Devices do
  def count(crdt), do: map_size(DeltaCrdt.to_map(crdt))

  def start(devices) do
    {:ok, first} = DeltaCrdt.start_link(DeltaCrdt.AWLWWMap)
    {:ok, second} = DeltaCrdt.start_link(DeltaCrdt.AWLWWMap)
    DeltaCrdt.merge(first, devices)
    DeltaCrdt.set_neighbours(first, [second])
    DeltaCrdt.set_neighbours(second, [first])
    [first, second]
  end
end
