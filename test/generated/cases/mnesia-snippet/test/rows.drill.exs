version(6)

alias Shop.Rows

drill "acknowledged updates outlive a kill of all nodes" do
  steps timeout: "3m" do
    form([])
    assert on(:a, :mnesia.transaction(fn -> increment(:nested) end)) == {:atomic, {:ok, 1}}
    assert on(:a, List.last(for _ <- 1..50, do: increment(:count)), timeout: "60s") == {:ok, 50}
    kill(nodes())

    for name <- [:a, :b] do
      assert stored(name, :count) == [{:my_table, :count, 50}]
      kill(name)
    end
  end
end

drill "an update that commits while a replica rewrites its file is on disk" do
  steps timeout: "3m" do
    form(majority: true)
    # By Mnesia's default, the second dump of so small a table writes all of it.
    assert on(:a, increment(:first), timeout: "30s") == {:ok, 1}
    on(:a, :mnesia.dump_log(), timeout: "30s")
    assert on(:a, increment(:second), timeout: "30s") == {:ok, 1}

    # Holds a commit of b where a has logged it, and has not yet applied it.
    logged = on(:a, :mnesia.system_info(:transaction_log_writes))
    wait_until(on(nodes(), running(:commit_participant) == []))
    on(:a, :sys.suspend(:mnesia_tm))
    on(:b, spawn(fn -> :persistent_term.put(:result, increment(:late)) end))
    wait_until(on(:c, Enum.any?(running(:commit_participant), &(Process.info(&1, :status) == {:status, :waiting}))))
    holder = on(:c, hold(hd(running(:commit_participant))))
    on(:a, :sys.resume(:mnesia_tm))
    wait_until(on(:a, :mnesia.system_info(:transaction_log_writes)) > logged)

    dumper = on(:a, spawn(&:mnesia.dump_log/0))
    wait_until(on(:a, running(:wait_for_decision) != []))
    on(:c, send(holder, :release))
    wait_until(on(:b, :persistent_term.get(:result, nil)) == {:ok, 1})
    wait_until(on(:a, not Process.alive?(dumper)))
    kill(nodes())
    assert stored(:a, :late) == [{:my_table, :late, 1}]
  end
end

drill "an update waits for a replica that is loading the table" do
  steps timeout: "4m" do
    form([])
    assert on(:a, fill(30_000), timeout: "60s") == {:atomic, :ok}
    stop(:a)
    on(:b, for(writer <- 1..6, do: spawn(fn -> write(writer, 1) end)))
    restart(:a)
    wait_until(on(:a, :mnesia.table_info(:my_table, :where_to_read) == node()), timeout: "60s")
    keys = on(:b, String.split(File.read!("acknowledged")))
    assert on(:a, increment(:last), timeout: "30s") == {:ok, 1}
    kill(nodes())
    assert stored(:a, :last) != []
    assert on(:a, Enum.filter(keys, &(:mnesia.dirty_read(:my_table, &1) == []))) == []
  end
end

def form(options) do
  all = Enum.map(nodes(), &node_name/1)
  assert {:ok, _others} = on(:a, :mnesia.change_config(:extra_db_nodes, all), timeout: "60s")
  for node <- all, do: assert(on(:a, :mnesia.change_table_copy_type(:schema, node, :disc_copies), timeout: "60s") == {:atomic, :ok})
  assert on(:a, :mnesia.create_table(:my_table, [disc_copies: all] ++ options), timeout: "60s") == {:atomic, :ok}
end

# Starts one node alone, and reads what its own disk has.
def stored(name, key) do
  restart(name)
  assert on(name, :mnesia.force_load_table(:my_table), timeout: "60s") == :yes
  on(name, :mnesia.dirty_read(:my_table, key))
end

def increment(key), do: Rows.update(key, &((&1 || 0) + 1))

def fill(count) do
  :mnesia.sync_transaction(fn ->
    :mnesia.write_lock_table(:my_table)
    Enum.each(1..count, &:mnesia.write({:my_table, &1, :crypto.strong_rand_bytes(200)}))
  end)
end

def write(writer, number) do
  key = "#{writer}-#{number}"
  if increment(key) == {:ok, 1}, do: File.write!("acknowledged", key <> "\n", [:append])
  Process.sleep(20)
  write(writer, number + 1)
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
