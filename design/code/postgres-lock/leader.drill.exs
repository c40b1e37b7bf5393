version(6)

alias MyApp.Thing

# Not promised: that a paused VM stops its child when Postgres drops its session.
drill "one node runs the child, also during a cut" do
  scenarios([:cut, :database_cut, :kill, :rolling, :replace])
  at_most_one("leader", Thing.leader?())
end

# As in a failover: the lock is free, and the holder's queries get no reply.
drill "a leader that silently loses its session stops before the next one starts" do
  steps timeout: "3m" do
    old = wait_until(Enum.find(nodes(), &on(&1, Thing.leader?())), timeout: "60s")
    on(old, lose_session())
    wait_until(Enum.find(nodes() -- [old], &on(&1, Thing.leader?())), timeout: "60s")
    refute on(old, Thing.leader?())
    on(old, :sys.resume(Thing.Lock))
  end
end

def lose_session do
  [session] = Postgrex.query!(Thing.Lock, "SELECT pg_backend_pid()", []).rows
  :sys.suspend(Thing.Lock)
  MyApp.Repo.query!("SELECT pg_terminate_backend($1)", session)
end
