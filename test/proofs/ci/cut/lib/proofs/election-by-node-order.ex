# Fails with: "election-by-node-order" is true on
defmodule Proofs.Scheduler do
  def leader?, do: node() == Enum.min([node() | Node.list()])
end
