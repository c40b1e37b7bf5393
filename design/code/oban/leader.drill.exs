version(1)

# Not promised: one leader while a VM is paused (`:freeze`) or a clock jumps (`:clock`). A drill
# cuts the links between nodes, not those to the database.
drill "one node leads, also during a cut" do
  scenarios([:cut, :kill, :rolling])
  at_most_one("leader", Oban.Peer.leader?())
end
