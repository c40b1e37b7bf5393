# Fails with: "hash-ring-by-modulo" does not become true
defmodule Proofs.Shards do
  def owner(user_id) do
    nodes = Enum.sort([node() | Node.list()])
    Enum.at(nodes, :erlang.phash2(user_id, length(nodes)))
  end
end
