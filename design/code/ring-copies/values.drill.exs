version(6)

alias MyApp.Thing

# Not promised: updates to one key on both sides of a cut. The newer version wins.
drill "values survive the loss of one node at a time" do
  # One more than the copies, so that they have to move.
  nodes(4)

  setup do
    for key <- 1..20, do: Thing.update(key, fn _old -> key end)
  end

  observe do
    for key <- 1..20, do: Thing.get(key)
  end
end

drill "updates run one at a time while their first owner rejoins" do
  steps do
    owner = node_name(:c)
    key = on(:a, Enum.find(1..1_000, &(hd(Thing.owners(&1)) == owner)))
    cut(:c)
    slow = Task.async(fn -> on(:a, Thing.update(key, &add_after(&1, owner)), timeout: "20s") end)
    wait_until(Enum.any?(nodes(), &on(&1, Process.whereis(:slow_update) != nil)))
    heal()
    assert on(:c, Thing.update(key, &((&1 || 0) + 1)), timeout: "20s") == :ok
    assert Task.await(slow, 30_000) == :ok
    assert on(:a, Thing.get(key)) == 2
  end
end

# Still runs three seconds after the owner is back.
def add_after(count, owner) do
  Process.register(self(), :slow_update)
  Enum.find(Stream.interval(50), fn _tick -> owner in Node.list() end)
  Process.sleep(3_000)
  (count || 0) + 1
end
