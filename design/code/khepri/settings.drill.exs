version(1)

alias MyApp.Thing

# Not promised: a write on the minority side, or a current read. A new node (`:replace`) has no
# data until you call `join/1` on it.
drill "no acknowledged write is lost or applied twice" do
  scenarios([:cut, :kill, :freeze, :rolling])

  setup do
    for other <- Node.list() do
      :ok = :erpc.call(other, Thing, :join, [node()], 30_000)
    end
  end

  # All nodes append to the same few keys. A write that follows a stale read must be refused.
  write do
    with {:ok, list} <- Thing.get(rem(i, 8)) do
      Thing.put(rem(i, 8), list, [i | list || []])
    end
  end

  observe do
    Enum.flat_map(0..7, fn key ->
      {:ok, list} = Thing.get(key)
      list || []
    end)
  end
end
