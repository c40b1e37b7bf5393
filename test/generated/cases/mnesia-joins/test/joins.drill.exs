version(6)

alias Shop.Thing

drill "form/0 gives a copy to a node that is new to the list" do
  steps timeout: "5m" do
    on(:a, Application.put_env(:shop, :mnesia_nodes, [node()]))
    assert on(:a, Thing.form(), timeout: "60s") == :ok
    all = Enum.map(nodes(), &node_name/1)
    on(:a, Application.put_env(:shop, :mnesia_nodes, all))
    assert on(:a, Thing.form(), timeout: "60s") == {:error, {:already_exists, :thing}}
    assert Enum.sort(on(:a, :mnesia.table_info(:thing, :disc_copies))) == all
    wait_until(on(:b, Thing.update(:key, fn _ -> :kept end), timeout: "30s") == {:ok, :kept})
  end
end

drill "a new disk does not join while a stale replica still copies" do
  steps timeout: "5m" do
    assert on(:a, Thing.form(), timeout: "60s") == :ok
    stop(:b)
    assert on(:a, Thing.update(:key, fn _ -> :new end), timeout: "30s") == {:ok, :new}

    # A table cannot be copied while a transaction has a write lock in it.
    holder = on(:a, spawn(fn -> :mnesia.transaction(fn -> hold_lock() end) end))
    wait_until(on(:c, :mnesia.system_info(:held_locks)) != [])
    restart(:b)
    restart(:c, disk: :empty)
    assert on(:a, Thing.form(), timeout: "60s") == {:error, :not_loaded}

    on(:a, send(holder, :done))
    wait_until(on(:a, Thing.form(), timeout: "60s") == {:error, {:already_exists, :thing}})
    wait_until(on(nodes(), Thing.get(:key) == {:ok, :new}), timeout: "60s")
  end
end

def hold_lock do
  :mnesia.read(:thing, :other, :write)
  receive do: (:done -> :ok)
end
