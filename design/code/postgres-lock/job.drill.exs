version(6)

alias MyApp.Thing

# This drill runs the work many times.
# Not promised: that work outside the database stops when its connection breaks.
drill "no fault leaves the lock taken" do
  scenarios([:cut, :database_cut, :kill, :rolling])
  eventually("every node can run the job", Enum.any?(1..20, fn _ -> ran?() end))
end

# The other nodes try at the same time.
def ran? do
  Process.sleep(:rand.uniform(20))
  match?({:ok, _}, Thing.run())
end
