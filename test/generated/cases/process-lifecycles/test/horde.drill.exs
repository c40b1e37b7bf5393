version(5)

alias Shop.Workers

drill "a worker that has just started on another node can be called" do
  steps do
    wait_until(on(:a, started_elsewhere?()))
    assert on(:a, Enum.map(1..10, &start_and_call/1), timeout: "60s") == Enum.to_list(1..10)
  end
end

def started_elsewhere? do
  {:ok, pid} = Workers.start_child({Workers.Worker, make_ref()})
  node(pid) != node()
end

def start_and_call(key) do
  {:ok, _pid} = Workers.start_child({Workers.Worker, key})
  Workers.call(key, :state)
end
