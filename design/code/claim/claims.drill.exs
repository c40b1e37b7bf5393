version(6)

alias MyApp.Repo
alias MyApp.Thing

# Not promised: that work outside `write/3` stops when its claim expires.
drill "only the holder of a claim writes, also when it loses the database" do
  scenarios([:database_cut, :freeze, :kill])

  setup do
    Repo.query!("CREATE TABLE drill_list AS SELECT ARRAY[]::bigint[] AS items")
  end

  # Two holders at once would lose one of their updates.
  write do
    with {:ok, fence} <- Thing.take("drill", node(), 2),
         items = [i | read()],
         Process.sleep(20),
         {:ok, _} <- Thing.write("drill", fence, fn -> save(items) end) do
      Thing.release("drill", fence)
    end
  end

  observe do
    read()
  end
end

drill "a holder that returns after its claim was taken over changes nothing" do
  steps do
    assert {:ok, old} = on(:a, Thing.take("late", "a", 1))
    cut(:a)
    wait_until(on(:b, Thing.holder("late")) == nil)
    assert {:ok, _new} = on(:b, Thing.take("late", "b", 600))
    late = on(:a, Thing.write("late", old, fn -> :written end))
    assert late == {:error, :lost}
    on(:a, Thing.release("late", old))
    assert on(:b, Thing.holder("late")) == "b"
  end
end

def read, do: List.flatten(Repo.query!("SELECT items FROM drill_list").rows)
def save(items), do: Repo.query!("UPDATE drill_list SET items = $1", [items])
