defmodule LifecyclesTest do
  use ExUnit.Case
  alias Shop.{Cache, Copies, Device, Events, Room}

  defmodule Health do
    Code.eval_quoted(Code.string_to_quoted!(File.read!("priv/health.exs")), [], __ENV__)
  end

  defmodule NoRecords do
    def basename(_node), do: "shop"
    def lookup(_query, _type), do: []
    def list_nodes, do: []
  end

  def slow_load(milliseconds), do: receive(after: (milliseconds -> make_ref()))

  test "callers share a load that takes longer than their maximum age" do
    get = fn _ -> Cache.get(:slow, 1_000, {__MODULE__, :slow_load, [1_100]}) end
    assert [_one] = 1..3 |> Task.async_stream(get, max_concurrency: 3) |> Enum.uniq()
  end

  test "a request that reaches a node whose registry has stopped can be repeated" do
    for {registry, call} <- [
          {Room.Registry, &Room.call(1, {:put, :a, 1}, &1)},
          {Cache.Registry, &Cache.Owner.call(1, {Cache, :drop, []}, &1)}
        ] do
      :ok = Supervisor.terminate_child(Shop.Supervisor, registry)
      assert call.(0) == {:error, :unavailable}
      {:ok, _pid} = Supervisor.restart_child(Shop.Supervisor, registry)
      assert call.(0) == :ok
    end
  end

  test "a ring restarts while its earlier scope still runs" do
    {ref, _members} = :pg.monitor(Room.Ring.Scope, :ready)
    GenServer.stop(Room.Ring)
    assert_receive {^ref, :join, :ready, [ring]}, 5_000
    assert Process.whereis(Room.Ring.Scope) in elem(Process.info(ring, :links), 1)
    assert Room.call(1, {:put, :a, 1}) == :ok
  end

  test "a connection that has closed is offline before syn has removed it" do
    {:ok, pid} = Agent.start(Device, :register, [{"tenant", 1}])
    # Nodes with earlier code look it up by this name.
    assert [{^pid, _since}] = :syn.members(:device, {"tenant", 1})
    :sys.suspend(:syn_pg_device)
    Agent.stop(pid)
    assert Device.call({"tenant", 1}, :ping) == {:error, :offline}
    :sys.resume(:syn_pg_device)
  end

  test "a cache keeps its copies when its subscriber restarts" do
    assert Copies.get(1, 600_000, fn _ -> :first end) == :first
    GenServer.stop(Copies)
    assert Copies.get(1, 600_000, fn _ -> :second end) == :first
  end

  test "a subscriber reloads when the publisher starts again from 0" do
    Events.subscribe("orders")
    Events.publish("orders", 0, :placed)
    assert_receive {:events, "orders", number, :placed}
    assert Enum.map([0, 1, 7], &Events.check(&1, number)) == [:apply, :reload, :reload]
    assert Events.check(7, 7) == :ignore
  end

  test "the keeper's check leaves discovery running" do
    for child <- [{DNSCluster, query: "shop", resolver: NoRecords}, {Cluster.Supervisor, [[]]}] do
      keeper = start_supervised!({Shop.Keeper, child: child}, id: child)
      {_start, pid} = :sys.get_state(keeper)
      send(keeper, :check)
      :sys.get_state(keeper)
      assert Process.alive?(pid)
    end
  end

  test "the poller reports the margin of the quorum" do
    Application.put_env(:shop, :cluster_nodes, [node(), :shop@b, :shop@c])
    ref = :telemetry_test.attach_event_handlers(self(), [[:shop, :cluster, :health]])
    start_supervised!({:telemetry_poller, measurements: [{Health, :measure_cluster, []}]})
    assert_receive {_event, ^ref, measurements, %{missing: [:shop@b, :shop@c]}}
    assert measurements == %{visible: 1, quorum: 2, margin: -1}
  end
end
