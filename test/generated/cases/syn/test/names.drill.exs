version(5)

alias Shop.{Device, Entry, Room}

drill "an id has one process after a cut, and calls wait for no other" do
  steps do
    assert on(:a, Room.call(1, {:put, :side, :a})) == :ok
    cut(:a)
    wait_until(on(:b, Room.call(1, {:put, :side, :b})) == :ok)
    on(:b, :sys.replace_state({:via, :syn, {:room, 1}}, &trap_exits/1))
    heal()
    wait_until(on(:b, Supervisor.count_children(Room.Supervisor).active) == 0)
    wait_until(on(nodes(), :syn.lookup(:room, 1) != :undefined))

    # As while another id's `init/1` runs.
    on(:b, :sys.suspend(Room.Supervisor))
    assert on(:b, Room.call(1, {:get, :side})) == :a
    on(:b, :sys.resume(Room.Supervisor))

    {:ok, old} = on(:a, Agent.start(Device, :register, [1]))
    wait_until(on(:b, Device.newest(1)) == old)
    cut(:a, traffic: true)
    assert {:ok, new} = on(:b, Agent.start(Device, :register, [1]))
    assert on(:b, Device.newest(1)) == new

    # A blocked call would have returned only when the link closed.
    assert node_name(:a) in on(:b, Node.list())
  end
end

drill "a loser that traps exits stops, and the application keeps its own event handler" do
  steps timeout: "2m" do
    assert on(:a, Application.get_env(:syn, :event_handler)) == nil
    cut(:a)
    {:ok, winner} = on(:a, Agent.start(Entry, :put, [1, :a]))
    {:ok, loser} = on(:b, Agent.start(Entry, :put, [1, :b]))
    on(:b, Agent.update(loser, &trap_exits/1))
    heal()
    wait_until(on(:b, Process.alive?(loser)) == false)
    wait_until(on(:b, Entry.fetch(1)) == {:ok, winner, :a})
  end
end

def trap_exits(state) do
  Process.flag(:trap_exit, true)
  state
end
