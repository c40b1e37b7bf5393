version(6)

alias Shop.Values

drill "a node that has not connected yet keeps the stored value" do
  steps timeout: "3m" do
    assert call_early(:update) == :ok
    wait_until(on(nodes(), Values.get(:seats) == [:late, :early]))
  end
end

drill "a node that has not connected yet reads the stored value" do
  steps timeout: "3m" do
    assert call_early(:get) == [:early]
  end
end

# The cut stands for the delay of discovery.
def call_early(function) do
  assert on(:a, Values.update(:seats, fn nil -> [:early] end), timeout: "30s") == :ok
  stop(:c)
  cut(:c)
  restart(:c)
  caller = on(:c, start_call(function))
  wait_until(on(:c, Process.info(caller, :current_function) in [nil, {:current_function, {Process, :sleep, 1}}]))
  heal()
  wait_until(on(:c, not Process.alive?(caller)))
  on(:c, :persistent_term.get(:result))
end

# The restart begins the wait again, however long the boot took.
def start_call(function) do
  :ok = Supervisor.terminate_child(Shop.Supervisor, Values)
  {:ok, _pid} = Supervisor.restart_child(Shop.Supervisor, Values)
  spawn(fn -> :persistent_term.put(:result, call(function)) end)
end

def call(:get), do: Values.get(:seats)
def call(:update), do: Values.update(:seats, &[:late | &1 || []])
