version(1)

alias MyApp.Thing

# Not promised: a write on the minority side, or a current read there. A new node (`:replace`) has
# no copy until you add one.
drill "no acknowledged update is lost, and the minority rejoins" do
  scenarios([:cut, :kill, :freeze, :rolling])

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
