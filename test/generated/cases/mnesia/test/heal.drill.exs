version(5)

alias Shop.Thing

drill "a cluster of the released code upgrades, and then outlasts overlapping faults" do
  steps timeout: "10m" do
    on(nodes(), downgrade(), timeout: "60s")
    assert on(:a, Thing.form(), timeout: "60s") == :ok

    written =
      Enum.flat_map(nodes(), fn upgraded ->
        keys = for name <- nodes(), do: put(name, {upgraded, name})
        restart(upgraded)
        keys
      end)

    await(nodes(), [put(:c, :upgraded) | written])

    # Only c knows that a is stale, and it boots where it reaches only a.
    cut(:a)
    put(:b, :late)
    wait_until(on(:a, Thing.update(:refused, & &1)) == {:error, {:no_majority, :thing}})
    kill([:b, :c])
    heal()
    restart(:c)
    wait_until(on(:c, Thing.update(:late, & &1)) == {:ok, true}, timeout: "60s")
    restart(:b)
    await(nodes(), [:late | written])

    # Only b keeps the last write. All three are back before a's Heal acts.
    kill(:c)
    put(:a, :last)
    kill([:a, :b])
    restart(:a, disk: :empty)
    on(:a, :sys.suspend(Thing.Heal))
    assert on(:a, :mnesia.system_info(:is_running)) == :no
    assert on(:a, Thing.form(), timeout: "60s") == {:error, :mnesia_not_started}
    restart(:c)
    restart(:b)
    await([:b, :c], [:last | written])
    on(:a, :sys.resume(Thing.Heal))
    assert on(:a, Thing.form(), timeout: "60s") == {:error, {:already_exists, :thing}}
    await(nodes(), [:last | written])
  end
end

drill "a table without a majority waits for the operator" do
  steps timeout: "10m" do
    assert on(:a, Thing.form(), timeout: "60s") == :ok
    put(:a, :early)
    restart(:c, disk: :empty)

    # The replicas stop while c joins. With a schema of its own, c would crash them as they start.
    on([:a, :b], :sys.suspend(Thing.Heal))
    begin_join()
    on([:a, :b], :mnesia.stop(), timeout: "60s")
    assert {:error, _reason} = join_result()
    assert on(:c, :mnesia.system_info(:use_dir)) == false
    assert on(:c, :mnesia.system_info(:is_running)) == :no
    on([:a, :b], :sys.resume(Thing.Heal))
    await([:a, :b], [:early])

    # Halfway through its join, c looks like the larger side of a partition.
    begin_join()
    assert on([:a, :b], survives_check?(), timeout: "60s") == [true, true]
    on([:a, :b], :sys.resume(:mnesia_tm))
    assert join_result() == {:error, {:already_exists, :thing}}
    await([:c], [:early])

    [_a, b, _c] = all = Enum.map(nodes(), &node_name/1)
    assert on(:a, :mnesia.create_table(:notes, ram_copies: all)) == {:atomic, :ok}
    cut(:a)
    on(:a, :mnesia.dirty_write({:notes, 1, :kept}))
    put(:b, :late)
    heal()
    wait_until(on(:a, inspect(:sys.get_state(Thing.Heal))) =~ "could lose writes to [:notes]")
    assert on(:a, :mnesia.dirty_read(:notes, 1)) == [{:notes, 1, :kept}]
    assert on(:a, Thing.Heal.load_from(b), timeout: "90s") == :ok
    await(nodes(), [:early, :late])

    # Only a knows that b is current, and a stays down.
    assert on(:a, :mnesia.delete_table(:notes)) == {:atomic, :ok}
    kill(:b)
    put(:a, :without_b)
    kill(:c)
    restart(:b)
    put(:b, :without_c)
    kill([:a, :b])
    restart([:b, :c])
    wait_until(on(:b, inspect(:sys.get_state(Thing.Heal))) =~ "waits for thing")
    assert on(:b, Thing.Heal.load_from(b), timeout: "90s") == :ok
    assert on(:c, Thing.Heal.load_from(b), timeout: "90s") == :ok
    await([:b, :c], [:without_b, :without_c])
  end
end

def downgrade do
  :ok = Supervisor.terminate_child(Shop.Supervisor, Thing.Heal)
  Code.compile_file(Application.app_dir(:shop, "priv/7e8d51a.exs"))
  {:ok, _pid} = Supervisor.restart_child(Shop.Supervisor, Thing.Heal)
end

# Holds the join at the point where c counts three running nodes, and the others count two.
def begin_join do
  on([:a, :b], :sys.suspend(:mnesia_tm))
  on(:c, :persistent_term.erase(:formed))
  on(:c, spawn(fn -> :persistent_term.put(:formed, Thing.form()) end))
  wait_until(on(:c, length(:mnesia.system_info(:running_db_nodes))) == 3, timeout: "60s")
end

def join_result do
  wait_until(on(:c, :persistent_term.get(:formed, nil)) != nil, timeout: "60s")
  on(:c, :persistent_term.get(:formed))
end

def survives_check? do
  mnesia = Process.whereis(:mnesia_tm)
  send(Thing.Heal, :tick)
  :sys.get_state(Thing.Heal, :infinity) == :ok and Process.whereis(:mnesia_tm) == mnesia
end

def put(name, key) do
  wait_until(on(name, Thing.update(key, fn _ -> true end)) == {:ok, true}, timeout: "60s")
  key
end

def await(names, keys) do
  wait_until(on(names, Enum.all?(keys, &(Thing.get(&1) == {:ok, true}))), timeout: "60s")
  # A node vouches for another only once it has seen that one's copy loaded.
  for name <- names, do: wait_until(on(name, Thing.Heal.confirm(:thing)), timeout: "60s")
end
