version 1

# A boot that fails hides every other bug, so this proof has a cluster of its own.
drill "a second node boots, and takes over" do
  nodes 2
  scenarios [:kill]
  eventually "global-name-already-started", Proofs.Leader.host() in [node() | Node.list()]
end
