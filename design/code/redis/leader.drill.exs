version(6)

alias MyApp.Thing

# Not promised: one leader after a Redis failover, or while a VM is paused (`:freeze`). A drill
# cuts the links between nodes, not those to Redis, and writes to your local Redis.
drill "one node runs the child, also during a cut" do
  scenarios([:cut, :kill, :rolling])
  # After a kill there is no leader until the key has expired.
  settle("60s")
  at_most_one("leader", Thing.leader?())
end

drill "a leader that gets no reply from Redis stops before the next one starts" do
  steps timeout: "4m" do
    old = wait_until(Enum.find(nodes(), &on(&1, Thing.leader?())), timeout: "90s")
    on(old, :sys.suspend(MyApp.Redix))
    wait_until(Enum.find(nodes() -- [old], &on(&1, Thing.leader?())), timeout: "90s")
    refute on(old, Thing.leader?())
    on(old, :sys.resume(MyApp.Redix))
  end
end
