# Fails with: "hash-ring-forgets-self" does not become true
defmodule Proofs.Owners do
  def of(key), do: HashRing.key_to_node(HashRing.add_nodes(HashRing.new(), Node.list()), key)
end
