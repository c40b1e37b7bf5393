version(6)

alias MyApp.Thing

# Not promised: a reply on the minority side, or that a write that timed out has no effect.
drill "no acknowledged write is lost or applied twice" do
  setup do
    Thing.Raft.form()
  end

  # All nodes append to the same few keys, so a stale read would lose an update.
  write do
    with {:ok, {version, list}} <- Thing.fetch(rem(i, 8)) do
      Thing.put(i, rem(i, 8), version, [i | list || []])
    end
  end

  observe do
    Enum.flat_map(0..7, fn key ->
      {:ok, {_version, list}} = Thing.fetch(key)
      list || []
    end)
  end
end

drill "a write survives the loss of a disk, and then a node behind full links" do
  steps timeout: "5m" do
    on(:a, Thing.Raft.form(), timeout: "2m")
    wait_until(on(:a, Thing.put(1, "key", 0, :first)) == {:ok, 1})

    emptied = node_name(:c)
    restart(:c, disk: :empty)
    wait_until(on(:b, Thing.Raft.replace(emptied), timeout: "2m") == :ok, timeout: "2m")

    cut(:a, traffic: true, noticed: [:b, :c])
    wait_until(on(:c, Thing.put(2, "key", 1, :second)) == {:ok, 2}, timeout: "1m")
    assert on(:a, Thing.fetch("key"), timeout: "30s") == {:error, :unknown}
    heal()
    wait_until(on(:a, Thing.fetch("key")) == {:ok, {2, :second}}, timeout: "1m")
  end
end

drill "reads and writes are linearizable through a cut and a kill of all nodes" do
  scenarios([:cut, :kill_all])
  consistency(:linearizable)

  setup do
    Thing.Raft.form()
  end

  put do
    with {:ok, {version, _old}} <- Thing.fetch(key) do
      Thing.put(i, key, version, i)
    end
  end

  get do
    with {:ok, {_version, value}} <- Thing.fetch(key) do
      value
    end
  end
end
