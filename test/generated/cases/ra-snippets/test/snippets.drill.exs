version(5)

alias Shop.{Add, Deploy, Raft, Remove}

drill "an old log survives two rolling deploys" do
  steps timeout: "5m" do
    deploy(nodes(), :unversioned)
    assert {:ok, _all, []} = on(:a, Raft.form(), timeout: "30s")
    assert command(1, {:put, :key, 1}) == :ok

    for name <- nodes() do
      deploy(name, :current)
      assert command(name, {:put, :key, 2}) == :ok
    end

    wait_until(
      on(:a, :ra_counters.overview({:my_cluster, node()}).effective_machine_version) == 2
    )

    assert command(1, {:put, :key, 1}) == :ok
    assert read(:a, :fetch!, :key) == {:query_failed, :undef}

    for name <- [:a, :b], do: deploy(name, :edited)
    assert command(2, {:double, :key}) == {:error, :unknown_command}
    assert command(3, :unlisted) == {:error, :unknown_command}
    deploy(:c, :edited)
    wait_until(command(make_ref(), {:double, :key}) == :ok)
    assert command(2, {:double, :key}) == {:error, :unknown_command}
    assert {:error, {:invalid_command, _reason}} = command(4, {:double, :missing})
    assert {:error, {:invalid_command, _reason}} = command(5, {:double, nil})
    assert {:query_failed, _reason} = read(:a, :fetch!, :missing)
    for name <- nodes(), do: wait_until(read(name, :get, :key) == 4)
  end
end

drill "a member is replaced, and calls return on full links" do
  steps timeout: "5m" do
    assert {:ok, _all, []} = on(:a, Raft.form(), timeout: "30s")
    assert command(1, {:put, :key, 1}) == :ok
    restart(:c, disk: :empty)
    assert change(Add, :add_member) == {:error, :remove_it_first}
    for _again <- 1..2, do: assert(change(Remove, :remove_member) == :ok)
    for _again <- 1..2, do: assert(change(Add, :add_member) == :ok)
    wait_until(read(:c, :get, :key) == 1)

    b = {:my_cluster, node_name(:b)}
    wait_until(on(:b, :ra.transfer_leadership(b, b)) == :already_leader)
    cut(:a, traffic: true)
    assert command(2, {:put, :key, 2}) == :ok
    wait_until(on(:b, read_leaves_no_sender?(), timeout: "30s"), timeout: "20s")
    assert {:error, _reason} = on(:a, Raft.get(:key), timeout: "25s")
    assert node_name(:a) in on(:b, Node.list())
  end
end

def deploy(names, release), do: on(names, Deploy.run(release), timeout: "60s")

def change(module, function) do
  c = node_name(:c)
  on(:a, apply(module, function, [Raft.servers(), c]), timeout: "40s")
end

def command(id, command) do
  case on(:b, Raft.command(id, command), timeout: "30s") do
    {:ok, reply} -> reply
    {:unknown, _reason} -> command(id, command)
  end
end

def read(name, query, key) do
  call = {Raft.Machine, :query, [query, [key]]}

  with {:ok, {_index, result}, _leader} <- on(name, :ra.local_query({:my_cluster, node()}, call)),
       {:ok, value} <- result,
       do: value
end

# A call to the silent member leaves a process that is suspended on the full link. The leader's
# heartbeats can leave one too, which has the group leader of `:ra`.
def read_leaves_no_sender? do
  before = Process.list()
  blocked = [status: :suspended, group_leader: Process.group_leader()]

  Raft.get(:key) == {:ok, 2} and
    Enum.all?(Process.list() -- before, &(Process.info(&1, [:status, :group_leader]) != blocked))
end
