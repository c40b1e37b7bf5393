# Fails with: "crdt-read-modify-write" does not become true
defmodule Proofs.Visits do
  def count(crdt), do: DeltaCrdt.get(crdt, :visits) || 0
  def visit(crdt), do: DeltaCrdt.put(crdt, :visits, (DeltaCrdt.get(crdt, :visits) || 0) + 1)
end
