version(6)

alias MyApp.Thing

# Not promised: one leader while a VM is paused (`:freeze`) or a clock jumps (`:clock`). The
# fencing token covers those. After a kill there is no leader until the lease has expired.
drill "one node holds the lease, also during a cut" do
  scenarios([:cut, :kill, :rolling])
  settle("60s")

  setup do
    Thing.Raft.form()
  end

  at_most_one("leader", Thing.fence() != nil)
end

# On a full link a renewal blocks, whatever its timeout.
drill "a holder whose links are full stops before the next one starts" do
  steps timeout: "5m" do
    on(:a, Thing.Raft.form())
    old = wait_until(Enum.find(nodes(), &on(&1, Thing.fence())), timeout: "60s")
    token = wait_until(on(old, Thing.fence()))
    cut(old, traffic: true)
    next = wait_until(Enum.find_value(nodes() -- [old], &on(&1, Thing.fence())), timeout: "2m")
    assert on(old, Thing.fence()) == nil
    assert next > token
  end
end
