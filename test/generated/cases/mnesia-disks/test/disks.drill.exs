version(6)

alias Shop.Thing

drill "writes during a copy outlive a kill of all nodes just after it" do
  steps timeout: "6m" do
    assert on(:a, Thing.form(), timeout: "60s") == :ok
    assert on(:a, fill(:thing, 30_000), timeout: "60s") == {:atomic, :ok}
    stop(:a)
    on(:b, for(writer <- 1..6, do: spawn(fn -> write(writer, 1) end)))
    wait_until(on(:b, File.exists?("acknowledged")), timeout: "60s")
    restart(:a)
    # Of the replicas that a majority vouches for, a loads first.
    on(:c, await_vouching(), timeout: "90s")
    kill(nodes())
    restart([:a, :c])
    restart(:b)
    await_tables()
    assert on(:b, lost(), timeout: "60s") == []
  end
end

drill "a row that is only in memory after a load is written to disk" do
  steps timeout: "2m" do
    assert on(:a, :mnesia.start(), timeout: "60s") == :ok
    assert on(:a, :mnesia.change_table_copy_type(:schema, node(), :disc_copies)) != nil
    on(:a, :sys.suspend(Thing.Heal))
    assert on(:a, :mnesia.create_table(:notes, disc_copies: [node()]), timeout: "30s") == {:atomic, :ok}
    # Mnesia stores a write that arrives during a copy like this, without a log entry.
    on(:a, :ets.insert(:notes, {:notes, :copied, :kept}))
    assert on(:a, Thing.Heal.persist(:notes), timeout: "30s")
    kill(:a)
    restart(:a)
    assert on(:a, :mnesia.wait_for_tables([:notes], 30_000), timeout: "60s") == :ok
    assert on(:a, :mnesia.dirty_read(:notes, :copied)) == [{:notes, :copied, :kept}]
  end
end

drill "a write that commits during a dump of the log is on disk" do
  steps timeout: "6m" do
    assert on(:a, Thing.form(), timeout: "60s") == :ok
    wait_until(on(:a, Thing.Heal.confirm(:thing), timeout: "30s"))
    # By Mnesia's default, the second dump of so small a table writes all of it.
    assert on(:a, Thing.update(:first, fn _ -> 1 end), timeout: "30s") == {:ok, 1}
    on(:a, :mnesia.dump_log(), timeout: "30s")
    assert on(:a, Thing.update(:second, fn _ -> 2 end), timeout: "30s") == {:ok, 2}

    holder = hold_commit()
    dumper = on(:a, spawn(&:mnesia.dump_log/0))
    wait_until(on(:a, running(:wait_for_decision) != []))
    on(:c, send(holder, :release))
    wait_until(on(:b, :persistent_term.get(:result, nil)) == {:atomic, :ok})
    wait_until(on(:a, not Process.alive?(dumper)))
    wait_until(on(:b, Thing.Heal.confirm(:thing)))

    kill(nodes())
    restart([:a, :c])
    restart(:b)
    await_tables()
    assert on(:b, Thing.get(:late), timeout: "30s") == {:ok, :kept}
  end
end

drill "a long log of any table is replaced by a dump, which waits for commits" do
  steps timeout: "3m" do
    assert on(:a, Thing.form(), timeout: "60s") == :ok
    assert on(:a, :mnesia.create_table(:notes, disc_copies: [node()])) == {:atomic, :ok}
    wait_until(on(:a, Thing.Heal.confirm(:thing), timeout: "30s"))
    holder = on(:a, spawn(fn -> :mnesia.transaction(&hold_lock/0) end))
    wait_until(on(:c, :mnesia.system_info(:held_locks)) != [])
    assert on(:a, fill(:notes, 6_000), timeout: "60s") == {:atomic, :ok}
    subscriber = on(:a, subscribe(:notes))
    on(:a, :mnesia.dump_log(), timeout: "30s")
    wait_until(on(:a, running(:restart) != [] or :mnesia.system_info(:lock_queue) != []))
    assert on(:a, size("notes.DCL")) > 1_000_000
    on(:a, send(holder, :release))
    wait_until(on(:a, size("notes.DCD") > 1_000_000 and size("notes.DCL") < 1_000))
    assert on(:a, Process.info(subscriber, :messages)) == {:messages, []}
  end
end

def subscribe(table) do
  caller = self()

  spawn(fn ->
    {:ok, _node} = :mnesia.subscribe({:table, table, :simple})
    send(caller, {:subscribed, self()})
    Process.sleep(:infinity)
  end)

  receive do: ({:subscribed, subscriber} -> subscriber)
end

# Holds a commit of b where a has logged it, and has not yet applied it.
def hold_commit do
  wait_until(on(:c, running(:commit_participant) == []))
  logged = on(:a, :mnesia.system_info(:transaction_log_writes))
  on(:a, :sys.suspend(:mnesia_tm))
  on(:b, spawn(fn -> :persistent_term.put(:result, :mnesia.sync_transaction(&write_late/0)) end))
  wait_until(on(:c, Enum.any?(running(:commit_participant), &(Process.info(&1, :status) == {:status, :waiting}))))
  holder = on(:c, hold(hd(running(:commit_participant))))
  on(:a, :sys.resume(:mnesia_tm))
  wait_until(on(:a, :mnesia.system_info(:transaction_log_writes)) > logged)
  holder
end

def write_late, do: :mnesia.write({:thing, :late, :kept})

def hold_lock do
  write_late()
  receive do: (:release -> :ok)
end

def running(function) do
  for pid <- Process.list(),
      {_item, stack} <- [Process.info(pid, :current_stacktrace)],
      List.keymember?(stack, function, 1),
      do: pid
end

def hold(pid) do
  caller = self()

  holder =
    spawn(fn ->
      send(caller, {:held, :erlang.suspend_process(pid)})
      receive do: (:release -> :ok)
    end)

  receive do: ({:held, true} -> holder)
end

def fill(table, count) do
  :mnesia.sync_transaction(fn ->
    :mnesia.write_lock_table(table)
    Enum.each(1..count, &:mnesia.write({table, &1, :crypto.strong_rand_bytes(200)}))
  end)
end

def write(writer, number) do
  key = "#{writer}-#{number}"
  if Thing.update(key, fn _ -> :kept end) == {:ok, :kept}, do: File.write!("acknowledged", key <> "\n", [:append])
  Process.sleep(20)
  write(writer, number + 1)
end

def await_vouching do
  if length(:mnesia.table_info(:thing, :master_nodes)) < 2, do: Process.sleep(5) && await_vouching()
end

def await_tables, do: wait_until(on(nodes(), Thing.get(0) == {:ok, nil}, timeout: "20s"), timeout: "90s")
def lost, do: Enum.reject(String.split(File.read!("acknowledged")), &(Thing.get(&1) == {:ok, :kept}))
def size(file), do: :filelib.file_size(Path.join(:mnesia.system_info(:directory), file))
