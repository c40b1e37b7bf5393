# Fails with: "quorum-from-visible-nodes" is true on
defmodule Proofs.Visible do
  def quorum?(alive) do
    quorum = div(length([node() | Node.list()]), 2) + 1
    alive >= quorum
  end
end
