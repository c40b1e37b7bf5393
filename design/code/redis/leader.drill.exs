version(1)

alias MyApp.Thing

# Not promised: one leader after a Redis failover, or while a VM is paused (`:freeze`). A drill
# cuts the links between nodes, not those to Redis, and writes to your local Redis.
drill "one node runs the child, also during a cut" do
  scenarios([:cut, :kill, :rolling])
  # After a kill there is no leader until the key has expired.
  settle("60s")
  at_most_one("leader", Thing.leader?())
end
