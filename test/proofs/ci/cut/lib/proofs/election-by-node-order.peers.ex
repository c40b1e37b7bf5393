# Fails with: "election-by-node-order.peers" is true on
defmodule Proofs.Nightly do
  def leader?, do: Enum.all?(Node.list(), &(node() < &1))
end
