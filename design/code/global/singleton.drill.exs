version(6)

alias MyApp.Thing

# Not promised: one active process during a cut. Each side has its own until the nodes reconnect.
drill "one process is active after each fault" do
  # What `observe` returns after the setup is expected after each fault.
  setup do
    true = is_pid(:global.whereis_name(Thing))
  end

  observe do
    nodes = [node() | Node.list()]
    states = :erpc.multicall(nodes, :sys, :get_state, [Thing], 5_000)
    Enum.count(states, &(&1 == {:ok, :active}))
  end
end
