defmodule StrayMessagesTest do
  # One row for each template whose own code receives a process's messages.
  use ExUnit.Case

  test "batches/latest" do
    check(Shop.Latest)
  end

  test "batches/online" do
    Shop.Online.enter("ann")
    check(Shop.Online, &Map.take(&1, [:node, :ids]))
  end

  test "batches/quota" do
    check(Shop.Quota)
  end

  test "batches/rows" do
    check(Shop.Rows)
  end

  test "batches/sums" do
    check(Shop.Sums)
  end

  test "counters-per-node/counter" do
    Shop.Counter.add("key")
    check(Shop.Counter, &{&1, Shop.Counter.total("key")})
  end

  test "counters-per-node/limiter" do
    check(Shop.Limiter)
  end

  test "delta-crdt/counter" do
    Shop.Likes.add("key")
    check(Shop.Likes)
  end

  test "delta-crdt/map" do
    Shop.Cart.put("ann", "tea", 1)
    check(Shop.Cart, &{&1, Shop.Cart.items("ann")})
  end

  test "delta-crdt/neighbours" do
    check(Shop.Cart.Neighbours)
  end

  test "every-node/entity" do
    entity(Shop.NodeEntity)
  end

  test "every-node/worker" do
    check(Shop.NodeWorker)
  end

  test "followers/store" do
    check(Shop.Followers)
  end

  test "global/entity" do
    entity(Shop.GlobalEntity)
  end

  test "global/singleton" do
    check(Shop.Singleton)
  end

  test "gossip/table" do
    Shop.Gossip.put("key", 1)
    check(Shop.Gossip, &{&1, Shop.Gossip.lookup("key")})
  end

  test "gossip/outbox" do
    test = self()
    sender = spawn_link(Shop.Gossip.Outbox, :run, [:peer])
    Enum.each(strays(), &send(sender, &1))
    send(sender, {:deliver, &send(test, &1)})
    assert_receive :peer
  end

  test "hash-ring/entity" do
    entity(Shop.RingEntity)
  end

  test "hash-ring/keeper" do
    check(Shop.RingEntity.Keeper)
  end

  test "hash-ring/owner" do
    :ok = Shop.RingLimiter.check("ann")
    check(Shop.RingLimiter.Owner)
  end

  test "hash-ring/ring" do
    check(Shop.RingEntity.Ring)
  end

  test "horde/keeper" do
    check(Shop.Rooms.Keeper)
  end

  test "horde/worker" do
    {:ok, _pid} = Shop.Rooms.start_child({Shop.Rooms.Worker, "room"})
    check(Shop.Rooms.Worker)
  end

  test "ids/snowflake" do
    Shop.Ids.next()
    check(Shop.Ids)
  end

  test "leader/candidate" do
    wait_until(&Shop.Leader.leader?/0)
    check(Shop.Leader.Candidate, &Map.take(&1, [:id, :token, :running]))
  end

  test "libcluster/keeper" do
    start_supervised!({Shop.ClusterKeeper, child: {Cluster.Supervisor, [[]]}})
    check(Shop.ClusterKeeper)
  end

  test "local-process/entity" do
    entity(Shop.RowEntity)
  end

  test "local-process/heartbeat" do
    check(Shop.RowEntity.Heartbeat)
  end

  test "lock/watchdog" do
    assert Shop.Lock.run("key", fn -> disturb_watcher(Shop.Lock.Watchdog) end) == {:ok, true}
  end

  test "mnesia/heal" do
    check(Shop.Table.Heal)
  end

  test "oban/leader" do
    check(Shop.ObanLeader)
  end

  test "polling/file" do
    start_supervised!(Shop.Polled)
    check(Shop.Polled)
  end

  test "postgres/results" do
    assert Shop.Results.fetch("key", fn -> disturb_watcher(Shop.Results) end)
  end

  test "postgres-lock/job" do
    check(Shop.Job)
  end

  test "pubsub/copies" do
    check(Shop.SharedCache)
  end

  test "pubsub-cache/cache" do
    check(Shop.Settings)
  end

  test "pubsub-cache/copies" do
    check(Shop.DroppedCache)
  end

  test "quorum/guard" do
    start_supervised!(Shop.Guard)
    check(Shop.Guard)
  end

  test "redis/entity" do
    entity(Shop.RedisEntity, &Map.delete(&1, :until))
  end

  test "redis/stream" do
    start_supervised!({Shop.Events, group: "billing", handle: & &1})
    check(Shop.Events)
  end

  test "relay/relay" do
    check(Shop.Relay)
  end

  test "ring-copies/values" do
    Shop.Copies.update("key", fn nil -> 1 end)
    check(Shop.Copies)
  end

  test "share-per-node/limiter" do
    check(Shop.Share)
  end

  test "syn/entity" do
    entity(Shop.SynEntity)
  end

  test "crdt-counter" do
    start_supervised!(Shop.Crdt)
    start_supervised!({Shop.Total, Shop.Crdt.Crdt})
    Shop.Total.add(1)
    check(Shop.Total)
  end

  test "crdt-tracker" do
    start_supervised!(Shop.Tracker)
    {:ok, _ref} = Shop.Tracker.track("room", "ann", %{})
    disturb(Process.whereis(Shop.Tracker_shard0), fn _state -> Shop.Tracker.list("room") end)
  end

  test "hash-ring-keeper" do
    start_supervised!({Shop.Keeper, ids: fn -> [] end, start: & &1})
    check(Shop.Keeper)
  end

  test "horde-worker" do
    start_supervised!(Shop.Horde)
    {:ok, _pid} = Shop.Horde.start_child({Shop.Worker, "room"})
    check(Shop.Worker)
  end

  test "quorum-node-monitor" do
    start_supervised!(Shop.Monitor)
    check(Shop.Monitor)
  end

  defp strays do
    {pid, monitor} = spawn_monitor(fn -> :ok end)
    assert_receive {:DOWN, ^monitor, :process, ^pid, :normal} = down
    [:unexpected, {make_ref(), {:ok, :late}}, down, put_elem(down, 4, :killed)]
  end

  defp entity(module, view \\ & &1) do
    :ok = module.call("room", {:put, "colour", "red"})
    check(module, view)
    assert module.call("room", {:get, "colour"}) == "red"
  end

  # `view` picks what must stay the same, where timers change the state or a table holds it.
  defp check(module, view \\ & &1) do
    pids = Enum.filter(Process.list(), &match?({^module, _, _}, :proc_lib.initial_call(&1)))
    assert pids != [], "#{inspect(module)} has no process"
    Enum.each(pids, &disturb(&1, view))
  end

  defp disturb(pid, view) do
    before = view.(:sys.get_state(pid))

    for message <- strays() do
      send(pid, message)
      assert {message, view.(:sys.get_state(pid))} == {message, before}
    end
  end

  # Returns whether the module's plain process that monitors the caller survives.
  defp disturb_watcher(module) do
    watcher =
      wait_until(fn ->
        {:monitored_by, watchers} = Process.info(self(), :monitored_by)
        Enum.find(watchers -- Process.get(:"$callers", []), &runs?(&1, module))
      end)

    Enum.each(strays(), &send(watcher, &1))
    wait_until(fn -> Process.info(watcher, :status) in [nil, {:status, :waiting}] end)
    Process.alive?(watcher)
  end

  defp runs?(pid, module),
    do: is_pid(pid) and match?({_item, {^module, _, _}}, Process.info(pid, :current_function))

  defp wait_until(found), do: found.() || receive(after: (10 -> wait_until(found)))
end
