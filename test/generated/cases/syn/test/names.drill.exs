version(5)

alias Shop.{Device, Room}

drill "an id has one process after a cut, and calls wait for no other" do
  steps do
    assert on(:a, Room.call(1, {:put, :side, :a})) == :ok
    cut(:a)
    wait_until(on(:b, Room.call(1, {:put, :side, :b})) == :ok)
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
