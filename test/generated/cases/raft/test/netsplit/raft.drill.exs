version(5)

alias Shop.{Copies, Deploy, Keys, Stock}

drill "groups of release 7e8d51a upgrade node by node" do
  steps timeout: "10m" do
    released = on(:a, Deploy.released(), timeout: "2m")
    on(nodes(), Deploy.load(released))
    form()
    fill(:a)
    wait_until(on(nodes(), snapshot?()))
    wait_until(on(:a, Stock.deliver(1, :seat, 100)) == :ok)

    # That release forgot an early release. A replay must keep the reservation that followed.
    wait_until(on(:a, Stock.release(:early)) == {:error, :not_reserved})
    wait_until(on(:a, Stock.reserve(:early, :seat, 1)) == :ok)
    write(:a, :before)

    # Members vote for no newer machine than their own, so a can lead once b is upgraded.
    stages = [a: [:c, :b], b: [:c, :a], c: [:c, :a]]

    for {upgraded, leaders} <- stages do
      restart(upgraded)

      for leader <- leaders do
        wait_until(on(leader, lead()))
        for caller <- nodes(), do: write(caller, {upgraded, leader, caller})
      end

      # c would skip this command.
      if upgraded == :b,
        do: assert(on(:a, Stock.Raft.command(1, {:release_early, 1}, 1)) == {:error, :unknown})
    end

    wait_until(on(:a, Stock.release(1)) == :ok)
    wait_until(on(:a, Stock.deliver(1, :seat, 100)) == :ok)
    wait_until(on(nodes(), copy().stock == %{seat: 80, filler: 4_200}))
    wait_until(match?([same, same, same], for(node <- nodes(), do: on(node, copy()))))
    for {x, ys} <- stages, y <- ys, z <- nodes(), do: wait_until(on(z, written?({x, y, z})))
    wait_until(on(nodes(), written?(:before)))
  end
end

drill "members apply the same commands through a deploy and a rollback" do
  steps timeout: "10m" do
    on(:a, Stock.Raft.form(), timeout: "1m")
    for item <- [:seat, :hat], do: wait_until(on(:a, Stock.deliver(1, item, 10)) == :ok)

    # The next code would accept both when it replays the log.
    wait_until(on(:a, Stock.Raft.command(1, {:withdraw, :hat})) == {:error, :unknown_command})
    wait_until(on(:a, Stock.reserve(:vip, :hat, 11)) == {:error, :sold_out})

    clauses = """
    def change({:withdraw, item}, _now, state), do: {put_in(state.stock[item], 0), :ok}
    def change({:reserve, :vip, item, _}, now, state), do: change({:withdraw, item}, now, state)
    """

    next = on(:a, Deploy.stock_with(clauses), timeout: "2m")
    for node <- [:a, :b], do: deploy(node, next)
    wait_until(on(:a, lead()))
    wait_until(on(:a, Stock.Raft.command(2, {:withdraw, :seat})) == :ok)

    # b is rolled back, and c was never upgraded. Neither may answer from its own copy.
    deploy(:b, [])
    wait_until(on(:b, lead()))
    assert answer(:b, fn -> Stock.reserve(1, :seat, 1) end) == {:error, :sold_out}
    wait_until(on(:c, lead()))
    assert answer(:c, fn -> Stock.available(:seat) end) == {:ok, 0}

    fill(:a)
    wait_until(on(nodes(), snapshot?()))
    for node <- [:b, :c], do: deploy(node, next)
    wait_until(on(:c, Stock.reserve(2, :hat, 1)) == :ok)
    wait_until(on(nodes(), copy().stock == %{seat: 0, hat: 9, filler: 4_200}))
  end
end

drill "calls keep their deadline, and changes of members can be repeated" do
  nodes(4)

  steps timeout: "10m" do
    [a, b, c, d] = all = Enum.map(nodes(), &node_name/1)
    form()
    wait_until(on(:b, Stock.deliver(1, :seat, 100)) == :ok)
    for key <- 1..12, do: write(:b, key)

    # d is no member and knows no leader. Its one attempt cannot wait for a.
    wait_until(on(:b, lead()))
    cut(:a, traffic: true)
    wait_until(on(:d, Stock.Raft.command(1, {:deliver, :hat, 1}, 1)) == :ok)
    call = fn -> Stock.Raft.command(1, {:deliver, :hat, 1}, 1) end

    assert on(:a, Task.yield(Task.async(call), 20_000), timeout: "1m") ==
             {:ok, {:error, :unknown}}

    heal()

    restart(:c, disk: :empty)
    assert answer(:a, fn -> Stock.Raft.add(c) end) == {:error, :lost_its_disk}

    # While b's disk stalls, c's removal is in the log but cannot commit. The caller then dies.
    wait_until(on(:a, lead()))
    on(:b, :sys.suspend(:ra_log_wal))
    caller = on(:a, spawn(fn -> Stock.Raft.replace(c) end))
    wait_until(on(:a, members(:stock)) == [a, b])
    on(:a, Process.exit(caller, :kill))
    on(:b, :sys.resume(:ra_log_wal))

    for raft <- [Stock.Raft, Keys.Raft] do
      assert answer(:a, fn -> raft.replace(c) end) == :ok
      on(nodes(), Application.put_env(:shop, raft, nodes: all))
      for _try <- 1..2, do: assert(answer(:b, fn -> raft.add(d) end) == :ok)
      for _try <- 1..2, do: assert(answer(:b, fn -> raft.remove(a) end) == :ok)
    end

    for group <- [:stock, :keys_0, :keys_1, :keys_2, :keys_3],
        do: wait_until(on(:d, members(group)) == [b, c, d])

    wait_until(on(:d, Copies.get(12)))
    kill([:a, :b])
    assert answer(:d, fn -> Stock.available(:seat) end) == {:ok, 88}
    for key <- 1..12, do: wait_until(on(:d, written?(key)))
  end
end

def form do
  for raft <- [Stock.Raft, Keys.Raft, Copies.Raft], do: on(:a, raft.form(), timeout: "1m")
end

def deploy(node, modules) do
  on(node, Deploy.stage(modules))
  restart(node)
end

def answer(node, call),
  do:
    wait_until(with({:error, :unknown} <- on(node, call.(), timeout: "1m"), do: nil),
      timeout: "2m"
    )

def write(node, key) do
  assert answer(node, fn -> Stock.reserve(key, :seat, 1) end) == :ok
  assert answer(node, fn -> Keys.put(key, key, 0, true) end) == {:ok, 1}
  assert answer(node, fn -> Copies.put(key, key, true) end) == :ok
end

def written?(key), do: Keys.fetch(key) == {:ok, {1, true}} and Copies.get(key)

# `:ra` takes a snapshot after 4,096 entries.
def fill(node) do
  options = [max_concurrency: 100, timeout: :infinity]
  on(node, Stream.run(Task.async_stream(1..4_200, &deliver/1, options)), timeout: "3m")
end

def deliver(id), do: with({:error, :unknown} <- Stock.deliver(id, :filler, 1), do: deliver(id))
def snapshot?, do: :ra.key_metrics({:stock, node()}).snapshot_index > 0

def copy do
  {:ok, {_index, data}, _leader} = :ra.local_query({:stock, node()}, {:maps, :get, [:data]})
  data
end

def members(group) do
  {:ok, servers, _leader} = :ra.members({group, node()})
  Enum.sort(Keyword.values(servers))
end

def lead do
  {:ok, _servers, leader} = :ra.members({:stock, node()})
  :ra.transfer_leadership(leader, {:stock, node()}) == :already_leader
end
