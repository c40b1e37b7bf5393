defmodule Shop.OneNodeTest do
  use ExUnit.Case

  import Shop.PeerCluster, only: [eventually!: 1]
  alias Shop.{ClusterRegistry, Room}

  def start_link(extra, name), do: Agent.start_link(fn -> extra end, name: name)

  test "on one node, each call answers as its namesake does" do
    own = answers(ClusterRegistry, ClusterRegistry, ClusterRegistry)
    assert own == answers(Registry, DynamicSupervisor, Process)
  end

  test "a crashed room is restarted under its key" do
    first = Room.open(:crashing)
    Process.exit(first, :kill)
    eventually!(fn -> GenServer.whereis(Room.via(:crashing)) not in [nil, first] end)
  end

  test "a room that stops leaves no name behind" do
    {:ok, room} = Room.start_link(:brief)
    keeper = :global.whereis_name({ClusterRegistry, {Shop.Rooms, :brief}})
    # Without the monitor, only the keeper's periodic check would free the name.
    eventually!(fn -> {:process, room} in elem(Process.info(keeper, :monitors), 1) end)
    :ok = GenServer.stop(room)

    eventually!(fn -> not Enum.any?(:global.registered_names(), &match?({_, {_, :brief}}, &1)) end)
  end

  defp answers(registry, supervisor, process) do
    start_supervised!({Registry, keys: :unique, name: Names, partitions: 2})
    start_supervised!({DynamicSupervisor, name: Children, extra_arguments: [:extra]})
    via = {:via, registry, {Names, :key}}
    spec = %{id: 1, start: {__MODULE__, :start_link, [{:via, registry, {Names, :key, :value}}]}}
    {:ok, pid} = supervisor.start_child(Children, spec)

    calls = [
      fn -> supervisor.start_child(Children, spec) end,
      fn -> supervisor.start_child(Children, %{id: 1}) end,
      fn ->
        supervisor.start_child(Children, %{id: 1, start: {Tuple, :duplicate, [-1]}}) |> elem(0)
      end,
      fn -> supervisor.start_child(Children, Missing) end,
      fn -> supervisor.which_children(Children) end,
      fn -> supervisor.count_children(Children) end,
      fn -> Agent.get(via, & &1) end,
      fn -> Agent.get({:via, registry, {Names, :missing}}, & &1) end,
      fn -> registry.lookup(Names, :key) end,
      fn -> registry.lookup(Names, :missing) end,
      fn -> registry.lookup(Missing, :key) end,
      fn -> Agent.get(pid, fn _ -> Registry.update_value(Names, :key, &{&1}) end) end,
      fn -> registry.match(Names, :key, {:_}) end,
      fn -> registry.select(Names, [{{:"$1", :_, :"$2"}, [], [{{:"$1", :"$2"}}]}]) end,
      fn -> registry.count(Names) end,
      fn -> registry.count(Missing) end,
      fn -> registry.dispatch(Names, :missing, fn _ -> flunk("dispatched") end) end,
      fn -> registry.register(Names, :key, 1) end,
      fn -> registry.register(Names, :own, 1) |> elem(0) end,
      fn -> registry.register(Names, :own, 2) end,
      fn -> registry.send({Names, :own}, :hello) end,
      fn -> registry.send({Names, :missing}, :hello) end,
      fn -> registry.unregister(Names, :own) end,
      fn -> registry.lookup(Names, :own) end,
      fn -> process.alive?(pid) end,
      fn -> process.alive?(nil) end,
      fn -> supervisor.terminate_child(Children, nil) end,
      fn -> supervisor.terminate_child(Children, pid) end,
      fn -> supervisor.terminate_child(Children, pid) end,
      fn -> registry.whereis_name({Names, :key}) end,
      fn -> receive do: (message -> {message, Process.info(self(), :messages)}) end
    ]

    answers = for call <- calls, do: String.replace(inspect(outcome(call)), inspect(pid), "pid")
    for id <- [Children, Names], do: stop_supervised!(id)
    answers
  end

  defp outcome(call) do
    call.()
  rescue
    error -> error.__struct__
  catch
    :exit, {reason, _call} -> reason
  end
end
