version(5)

alias Shop.Thing

drill "a node that form/0 has joined waits for its copy" do
  steps timeout: "10m" do
    lose_disk()
    on(:c, :sys.suspend(Thing.Heal))
    assert on(:a, Thing.form(), timeout: "60s") == {:error, {:already_exists, :thing}}
    restart_alone()
  end
end

drill "a node that was joined by hand waits for its copy" do
  steps timeout: "10m" do
    lose_disk()
    a = node_name(:a)
    on(:c, :mnesia.start(), timeout: "60s")
    assert on(:c, :mnesia.change_config(:extra_db_nodes, [a]), timeout: "60s") == {:ok, [a]}
    wait_until(on(:c, inspect(:sys.get_state(Thing.Heal))) =~ "waits for thing")
    # That check may have begun before the join, and so have saved nothing.
    on(:c, check_and_suspend())
    restart_alone()
  end
end

drill "a node whose copy was quick does not load it alone" do
  steps timeout: "10m" do
    assert on(:a, Thing.form(), timeout: "60s") == :ok
    assert on(:a, Thing.update(:key, fn _ -> :old end), timeout: "60s") == {:ok, :old}
    restart(:c, disk: :empty)
    a = node_name(:a)
    on(nodes(), :sys.suspend(Thing.Heal))
    on(:c, :mnesia.start(), timeout: "60s")
    assert {:ok, _joined} = on(:c, :mnesia.change_config(:extra_db_nodes, [a]), timeout: "60s")
    assert on(:c, :mnesia.wait_for_tables([:thing], 60_000)) == :ok
    on(nodes(), :sys.resume(Thing.Heal))
    wait_until(on(:c, Thing.Heal.confirm(:thing)), timeout: "60s")

    cut(:c)
    wait_until(on(:a, Thing.update(:key, fn _ -> :new end)) == {:ok, :new}, timeout: "60s")
    wait_until(on(:c, inspect(:sys.get_state(Thing.Heal))) =~ "waits for thing", timeout: "60s")

    # Mnesia starts, and has not yet read the master nodes from its log.
    on(:c, :sys.suspend(Thing.Heal))
    on(:c, :mnesia.stop(), timeout: "60s")
    on(:c, :sys.suspend(:disk_log_server))
    on(:c, spawn(&:mnesia.start/0))
    wait_until(on(:c, :thing in :mnesia.system_info(:local_tables)), timeout: "60s")
    assert on(:c, Thing.Heal.save_sources(), timeout: "30s") == []
    on(:c, :sys.resume(:disk_log_server))
    on(:c, :sys.resume(Thing.Heal))
    wait_until(on(:c, :mnesia.system_info(:is_running)) == :yes, timeout: "60s")
    assert on(:c, :mnesia.wait_for_tables([:thing], 1_000)) == {:timeout, [:thing]}
    heal()
    wait_until(on(nodes(), Thing.get(:key) == {:ok, :new}), timeout: "60s")
  end
end

def lose_disk do
  assert on(:a, Thing.form(), timeout: "60s") == :ok
  assert on(:a, Thing.update(:key, fn _ -> :kept end), timeout: "60s") == {:ok, :kept}
  options = [disc_copies: Enum.map(nodes(), &node_name/1), majority: true]
  assert on(:a, :mnesia.create_table(:notes, options)) == {:atomic, :ok}
  restart(:c, disk: :empty)
  # A table cannot be copied while a transaction has a write lock in it.
  on(:a, spawn(fn -> :mnesia.transaction(fn -> hold_lock() end) end))
  wait_until(on(:b, length(:mnesia.system_info(:held_locks))) == 2)
end

def check_and_suspend do
  send(Thing.Heal, :tick)
  :sys.suspend(Thing.Heal, 60_000)
end

def hold_lock do
  for table <- [:thing, :notes], do: :mnesia.read(table, :key, :write)
  Process.sleep(:infinity)
end

def restart_alone do
  kill(:b)
  kill(:a)
  wait_until(on(:c, length(:mnesia.system_info(:running_db_nodes))) == 1)
  on(:c, :mnesia.stop(), timeout: "60s")
  assert on(:c, :mnesia.start(), timeout: "60s") == :ok
  assert on(:c, :mnesia.wait_for_tables([:thing], 1_000)) == {:timeout, [:thing]}
  assert on(:c, :mnesia.wait_for_tables([:notes], 1_000)) == {:timeout, [:notes]}
  on(:c, :sys.resume(Thing.Heal))
  restart([:a, :b])
  wait_until(on(nodes(), Thing.get(:key) == {:ok, :kept}), timeout: "60s")
end
