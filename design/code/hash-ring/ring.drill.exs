version(6)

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

drill "a call to a silent owner times out, even on a full link" do
  steps do
    silent = node_name(:b)
    cut(:b, traffic: true)
    assert on(:a, ask(silent), timeout: "20s") == {:erpc, :timeout}
  end
end

def ask(node) do
  Ring.call(node, Ring, :owner, [1], 500)
catch
  :error, reason -> reason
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
