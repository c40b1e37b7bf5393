version 1

drill "a node that is younger than its peer" do
  nodes 2
  scenarios [:kill]
  settle "5s"

  # No beat comes from the future.
  eventually "clock-monotonic-shared", Proofs.Pulse.age() > -500
end
