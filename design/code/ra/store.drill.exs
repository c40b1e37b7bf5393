version(1)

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
