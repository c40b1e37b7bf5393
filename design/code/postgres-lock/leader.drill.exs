version(1)

alias MyApp.Thing

# Not promised: that a paused VM stops its child when Postgres drops its session.
drill "one node runs the child, also during a cut" do
  scenarios([:cut, :database_cut, :kill, :rolling, :replace])
  at_most_one("leader", Thing.leader?())
end
