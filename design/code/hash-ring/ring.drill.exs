version(1)

alias MyApp.Thing.Ring

# Not promised: one owner for a key during a cut or while nodes join and leave, or the state of a
# key that moves.
drill "all nodes agree on the owner of each key after each fault" do
  setup do
    true = agreed?()
  end

  observe do
    agreed?()
  end
end

def agreed? do
  nodes = [node() | Node.list()]

  Enum.all?(1..20, fn key ->
    # The call fails on a node without the application.
    replies = :erpc.multicall(nodes, Ring, :owner, [key], 5_000)
    owners = for {:ok, owner} <- replies, uniq: true, do: owner
    match?([_one], owners) and hd(owners) in nodes
  end)
end
