version(5)

alias Shop.Raft

drill "a cluster of release 7720785 upgrades node by node" do
  steps timeout: "10m" do
    # A node runs the released code until it restarts.
    on(nodes(), load_release(), timeout: "2m")
    assert {:ok, _all, []} = on(:a, Raft.form(), timeout: "1m")
    wait_until(on(nodes(), :ra_counters.overview(server()).effective_machine_version == 1))
    assert put(:a, :in_snapshot, :key, 1) == :ok
    on(:a, fill(), timeout: "3m")
    wait_until(on(nodes(), :ra.key_metrics(server()).snapshot_index > 0))
    assert put(:a, :in_log, :key, 2) == :ok
    assert put(:a, :latest, :key, 3) == :ok

    for upgraded <- nodes() do
      restart(upgraded)
      members = member_pids()

      for leader <- nodes(), caller <- nodes() do
        wait_until(on(leader, lead(), timeout: "30s"), timeout: "1m")
        id = {upgraded, leader, caller}
        assert put(caller, id, id, true) == :ok
        assert put(caller, id, id, false) in [:ok, {:error, :id_reused}]
        assert put(caller, :in_snapshot, :key, 1) == :ok
        assert put(caller, :in_log, :key, 2) == :ok
        read = on(caller, Raft.get(:key), timeout: "30s")
        assert read == {:ok, 3} or match?({:error, _reason}, read)
      end

      assert member_pids() == members
    end

    assert put(:a, :in_snapshot, :key, :other) == :ok
    assert put(:a, {:c, :c, :c}, :key, :other) == {:error, :id_reused}
    wait_until(on(nodes(), Raft.get(:key) == {:ok, 3}))

    ids = for x <- nodes(), y <- nodes(), z <- nodes(), do: {x, y, z}
    expected = Enum.into(Enum.concat(ids, 1..4_200), %{key: 3}, &{&1, true})
    wait_until(on(nodes(), copy() == expected))
  end
end

drill "a node that knows no leader yet writes while it stops" do
  steps timeout: "5m" do
    assert {:ok, _all, []} = on(:a, Raft.form(), timeout: "1m")
    wait_until(on(:a, lead(), timeout: "30s"), timeout: "1m")
    on(:c, GenServer.call(Shop.Buffer, {:hold, [:first, :second]}))
    stop(:c)
    wait_until(on(:a, copy()) == %{first: true, second: true})
  end
end

def load_release do
  Code.put_compiler_option(:ignore_module_conflict, true)
  [_raft, _machine] = Code.compile_file(Application.app_dir(:shop, "priv/7720785.exs"))
  :ok
end

def server, do: {:my_cluster, node()}
def member_pids, do: for(name <- nodes(), do: on(name, Process.whereis(:my_cluster)))
def put(name, id, key, value), do: on(name, command(id, {:put, key, value}), timeout: "1m")

def command(id, command) do
  case Raft.command(id, command) do
    {:ok, reply} -> reply
    {:unknown, _reason} -> command(id, command)
  end
end

# `:ra` takes a snapshot after 4,096 entries.
def fill do
  options = [max_concurrency: 100, timeout: :infinity]
  Stream.run(Task.async_stream(1..4_200, &command(&1, {:put, &1, true}), options))
end

def copy do
  {:ok, {_index, data}, _leader} = :ra.local_query(server(), {:maps, :get, [:data]})
  data
end

def lead do
  {:ok, _servers, leader} = :ra.members(server())
  :ra.transfer_leadership(leader, server()) == :already_leader
end
