version(5)

alias Shop.{Device, Entry, Room}

drill "an id has one process after a cut, and calls wait for no other" do
  steps do
    on(nodes(), :syn.set_event_handler(Room))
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

drill "a loser that traps exits stops, whichever module handles all scopes" do
  steps timeout: "2m" do
    for handler <- [Entry, Room] do
      on(nodes(), :syn.set_event_handler(handler))
      cut(:a)
      {:ok, winner} = on(:a, Agent.start(Entry, :put, [handler, :a]))
      {:ok, loser} = on(:b, Agent.start(Entry, :put, [handler, :b]))
      on(:b, Agent.update(loser, &trap_exits/1))
      heal()
      wait_until(on(:b, Process.alive?(loser)) == false)
      wait_until(on(:b, Entry.fetch(handler)) == {:ok, winner, :a})
    end
  end
end

def trap_exits(state) do
  Process.flag(:trap_exit, true)
  state
end
