version(5)

alias Shop.Workers

drill "a worker that has just started on another node can be called" do
  steps do
    wait_until(on(:a, started_elsewhere?()))
    assert on(:a, Enum.map(1..10, &start_and_call/1), timeout: "60s") == Enum.to_list(1..10)

    wait_until(on(nodes(), length(Horde.Cluster.members(Workers.Processes)) == 3))
    assert on(:a, Enum.uniq(Enum.map(11..110, &simultaneous_starts/1)), timeout: "60s") == [1]
  end
end

def simultaneous_starts(key) do
  nodes = [node() | Node.list()]
  results = :erpc.multicall(nodes, Workers, :start_child, [{Workers.Worker, key}], 15_000)
  Enum.count(results, &match?({:ok, {:ok, _pid}}, &1))
end

def started_elsewhere? do
  {:ok, pid} = Workers.start_child({Workers.Worker, make_ref()})
  node(pid) != node()
end

def start_and_call(key) do
  {:ok, _pid} = Workers.start_child({Workers.Worker, key})
  Workers.call(key, :state)
end
