# Fails with: "quorum-forgets-self" does not become true
defmodule Proofs.Majority do
  @cluster_size 3

  def quorum?, do: length(Node.list()) >= div(@cluster_size, 2) + 1
end
