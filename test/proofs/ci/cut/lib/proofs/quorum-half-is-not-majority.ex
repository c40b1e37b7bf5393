# Fails with: "quorum-half-is-not-majority" is true on
defmodule Proofs.Half do
  def may_write?(cluster_size) do
    quorum = div(cluster_size, 2)
    length(Node.list()) + 1 >= quorum
  end
end
