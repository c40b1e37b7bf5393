version(1)

alias MyApp.Thing

# Not promised: that a paused VM stops its child when Postgres drops its session. A drill cuts the
# links between nodes, not those to Postgres.
drill "one node runs the child, also during a cut" do
  scenarios([:cut, :kill, :rolling, :replace])
  at_most_one("leader", Supervisor.count_children(Thing.Children).active > 0)
end
