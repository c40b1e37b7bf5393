version(6)

alias MyApp.Thing

# Not promised: that the slot of a lost node is free in less than a minute.
drill "the only slot has one holder, also when that loses the database" do
  scenarios([:database_cut])
  settle("75s")
  at_most_one("holder", Thing.take("drill", node(), 1) == {:ok, :taken})
end

drill "callers on both sides of a cut ask at once, and one gets the slot" do
  steps do
    cut(:a)

    for client <- 1..10 do
      tasks = for name <- [:a, :b, :c], do: Task.async(fn -> on(name, take(client)) end)
      assert Enum.count(Task.await_many(tasks, 30_000), &(&1 == {:ok, :taken})) == 1
    end
  end
end

def take(client), do: Thing.take(client, node(), 1)
