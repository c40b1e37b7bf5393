version(1)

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
