# Fails with: "quorum-half-is-not-majority" is true on
defmodule Proofs.Half do
  def may_write?(votes, cluster_size) do
    quorum = div(cluster_size, 2)
    votes >= quorum
  end
end
