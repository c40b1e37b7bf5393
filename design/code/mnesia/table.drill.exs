version(6)

alias MyApp.Thing

# Not promised: a write or a read on the minority side. A new node (`:replace`) has
# no copy until you add one.
drill "no acknowledged update is lost, and the minority rejoins" do
  scenarios([:cut, :kill, :freeze, :rolling, :kill_all])

  setup do
    Thing.form()
  end

  write do
    Thing.update(rem(i, 8), &[i | &1 || []])
  end

  observe do
    Enum.flat_map(0..7, fn key ->
      {:ok, list} = Thing.get(key)
      list || []
    end)
  end
end

drill "a stale node does not overwrite the nodes that restart beside it" do
  steps timeout: "4m" do
    [stale | others] = nodes()
    assert on(stale, Thing.form(), timeout: "60s") == :ok
    assert on(stale, Thing.update(:key, fn _ -> :old end)) == {:ok, :old}
    cut(stale)
    wait_until(on(hd(others), Thing.update(:key, fn _ -> :new end)) == {:ok, :new})
    kill(others)
    heal()
    restart(others)
    wait_until(on(nodes(), Thing.get(:key) == {:ok, :new}), timeout: "60s")
  end
end

# Not linearizable: a node reads its own copy until it notices that it is cut off.
drill "reads and writes are eventually consistent through a cut" do
  scenarios([:cut])
  consistency(:eventual)

  setup do
    Thing.form()
  end

  put(Thing.update(key, fn _old -> i end))
  get(Thing.get(key))
end
