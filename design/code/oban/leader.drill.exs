version(6)

alias MyApp.Thing

# Not promised: one leader while a VM is paused (`:freeze`) or a clock jumps (`:clock`).
drill "one node leads, also during a cut" do
  scenarios([:cut, :database_cut, :kill, :rolling])
  # The lease of a killed leader lasts 30 seconds, and the others try as often.
  settle("75s")
  at_most_one("leader", Thing.leader?())
end
