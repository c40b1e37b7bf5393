version(6)

alias MyApp.Thing

# Not promised: a write on the minority side, or a current read. A new node (`:replace`) has no
# data until you call `join/1` on it.
drill "no acknowledged write is lost or applied twice" do
  scenarios([:cut, :kill, :freeze, :rolling, :kill_all])

  setup do
    :ok = Thing.form()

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

drill "a member that lost its disk accepts no write until it has joined again" do
  steps timeout: "4m" do
    first = node_name(:a)
    wait_until(on(:a, Thing.form()) == :ok)
    for other <- [:b, :c], do: wait_until(on(other, Thing.join(first), timeout: "40s") == :ok)
    wait_until(on(:a, Thing.put(:key, 1)) == :ok)
    restart(:c, disk: :empty)
    assert on(:c, Thing.put(:key, 2)) == {:error, :not_joined}
    wait_until(on(:c, Thing.join(first), timeout: "40s") == :ok)
    wait_until(on(:c, Thing.get(:key)) == {:ok, 1})
  end
end

# Reads are local, so they are not linearizable.
drill "reads and writes are eventually consistent through a cut" do
  scenarios([:cut])
  consistency(:eventual)

  setup do
    :ok = Thing.form()

    for other <- Node.list() do
      :ok = :erpc.call(other, Thing, :join, [node()], 30_000)
    end
  end

  put(Thing.put(key, i))
  get(Thing.get(key))
end
