defmodule KeysTest do
  # One row for each template that takes any term as a key. Not async: `Keys` counts all reductions.
  use ExUnit.Case
  import Keys

  @hour :timer.hours(1)
  @printed ["1"]

  test "the check finds each fault of a key that is used as a pattern" do
    table = :ets.new(:patterns, [:ordered_set, :public])

    error =
      assert_raise ExUnit.AssertionError, fn ->
        check(&:ets.insert(table, {&1}), &(:ets.match(table, {&1}) != []),
          remove: &:ets.match_delete(table, {&1})
        )
      end

    assert error.message =~ "scans the others: %{a: 1}"
    assert error.message =~ "found before it was added: %{c: 1}"
    assert error.message =~ "removes the wrong entries: %{a: 1}"
  end

  test "counters-per-node/counter" do
    check(&Shop.Counter.add/1, &(Shop.Counter.total(&1) > 0))
  end

  test "counters-per-node/limiter" do
    limiter(Shop.Limiter)
  end

  test "delta-crdt/map: owners" do
    check(&Shop.Cart.put(&1, :item, 1), &(Shop.Cart.items(&1) != %{}), remove: &Shop.Cart.clear/1)
  end

  test "delta-crdt/map: items" do
    check(&Shop.Cart.put("ann", &1, 1), &is_map_key(Shop.Cart.items("ann"), &1),
      remove: &Shop.Cart.delete("ann", &1),
      fill: &Shop.Cart.put("of-#{&1}", :item, 1)
    )
  end

  test "delta-crdt/scores" do
    check(&Shop.Scores.put(&1, &1, 1), &(Shop.Scores.rank(&1, &1) == 1))
  end

  test "every-node/entity" do
    entity(Shop.NodeEntity)
  end

  test "followers/store" do
    put_and_poll = fn key ->
      :ok = Shop.Followers.put(key, key, true)
      send(Shop.Followers, :ask)
      :sys.get_state(Shop.Followers)
    end

    on_exit(fn -> Supervisor.terminate_child(Shop.Supervisor, Shop.Followers) end)
    check(put_and_poll, &(Shop.Followers.get(&1) == true))
  end

  test "global/entity" do
    entity(Shop.GlobalEntity)
  end

  test "global/lock" do
    lock(&Shop.GlobalLock.run/2, {:error, :busy})
  end

  test "gossip/table" do
    check(&Shop.Gossip.put(&1, 1), &(Shop.Gossip.lookup(&1) != []), remove: &Shop.Gossip.delete/1)
  end

  test "hash-ring/cache" do
    cache(&Shop.RingCache.get(&1, @hour, {:erlang, :apply, [&2, [&1]]}),
      remove: &Shop.RingCache.delete/1
    )
  end

  test "hash-ring/entity" do
    entity(Shop.RingEntity)
  end

  test "hash-ring/limiter" do
    limiter(Shop.RingLimiter)
  end

  test "hash-ring/lock" do
    check(
      &Shop.RingLock.run(&1, {Process, :put, [:used, true]}),
      &(Shop.RingLock.run(&1, {Process, :get, [:used]}) == {:ok, true})
    )
  end

  test "horde/cluster" do
    horde(&Shop.Rooms.via/1)
  end

  test "local-cache/cache" do
    cache(&Shop.LocalCache.get(&1, @hour, &2))
  end

  test "mnesia/table" do
    check(&Shop.Table.update(&1, fn _old -> 1 end), &(Shop.Table.get(&1) == {:ok, 1}))
  end

  test "pubsub/copies" do
    cache(&Shop.SharedCache.get(&1, @hour, &2))
  end

  test "pubsub-cache/copies" do
    cache(&Shop.DroppedCache.get/2, remove: &Shop.DroppedCache.invalidate/1)
  end

  test "ra/lock" do
    lock(&Shop.RaLock.run(&1, fn _fence -> &2.() end), {:error, :held})
  end

  test "ra/stock" do
    check(&Shop.Stock.deliver(&1, &1, 1), &(Shop.Stock.available(&1) == {:ok, 1}),
      remove: &Shop.Stock.reserve(&1, &1, 1)
    )
  end

  test "ra/store" do
    store(Shop.Store)
  end

  test "raft-groups/store" do
    store(Shop.Groups)
  end

  test "redis/limiter" do
    limiter(Shop.RedisLimiter, except: @printed, fill: false)
  end

  test "redis/slots" do
    # With a limit of 0, only the holder of a slot succeeds.
    check(&Shop.RedisSlots.take(&1, &1, 1), &(Shop.RedisSlots.take(&1, &1, 0) == :ok),
      except: @printed,
      remove: &Shop.RedisSlots.release(&1, &1),
      fill: false
    )
  end

  test "redis/values" do
    check(&Shop.RedisValues.put(&1, 1), &(Shop.RedisValues.get(&1) == 1),
      except: @printed,
      remove: &Shop.RedisValues.delete/1,
      fill: false
    )
  end

  test "ring-copies/values" do
    check(&Shop.Copies.update(&1, fn _old -> 1 end), &(Shop.Copies.get(&1) == 1))
  end

  test "share-per-node/limiter" do
    limiter(Shop.Share)
  end

  test "share-per-node/slots" do
    borrow = &with({:ok, slot} <- Shop.Slots.take(&1, 1), do: Shop.Slots.release(&1, slot))

    check(&Shop.Slots.take(&1, 1), &(borrow.(&1) == {:error, :full}),
      remove: &Shop.Slots.release(&1, 1)
    )
  end

  test "syn/connections" do
    check(&Shop.Connections.register/1, &is_pid(Shop.Connections.newest(&1)))
  end

  test "syn/entity" do
    entity(Shop.SynEntity)
  end

  test "syn/entries" do
    check(&Shop.Entries.put(&1, 1), &(Shop.Entries.fetch(&1) != :error))
  end

  test "syn/online" do
    check(&Shop.Online.track(&1, "ann"), &(Shop.Online.online(&1) != %{}))
  end

  test "causal-delivery" do
    deliver = &Shop.Causal.deliver(&1, elem(Shop.Causal.publish(Shop.Causal.new(&2), :event), 0))
    data(Shop.Causal.new(:reader), &elem(deliver.(&1, &2), 1), &(&1.clock[&2] == 1))
  end

  test "crdt-g-counter" do
    replicas(Shop.GCounter, &Shop.GCounter.increment(Shop.GCounter.new(), &1))
  end

  test "crdt-map" do
    start_supervised!(Shop.Crdt)
    check(&Shop.Crdt.put(&1, 1), &(Shop.Crdt.get(&1) == 1), remove: &Shop.Crdt.delete/1)
  end

  test "crdt-or-set" do
    add = &Shop.OrSet.merge(&1, Shop.OrSet.add(Shop.OrSet.new(), &2, &2))
    data(Shop.OrSet.new(), add, &(Shop.OrSet.remove(&1, &2) != &1))
  end

  test "crdt-pn-counter" do
    replicas(Shop.PnCounter, &Shop.PnCounter.add(Shop.PnCounter.new(), &1, 1))
  end

  test "crdt-tracker" do
    start_supervised!(Shop.Tracker)

    check(
      &Shop.Tracker.track("room", &1, %{}),
      &List.keymember?(Shop.Tracker.list("room"), &1, 0),
      remove: &Phoenix.Tracker.untrack(Shop.Tracker, self(), "room", &1),
      # It has no lookup by key.
      fill: false
    )
  end

  test "crdt-vector-clock" do
    replicas(Shop.Vector, &Shop.Vector.increment(%{}, &1))
  end

  test "horde-worker" do
    start_supervised!(Shop.Horde)
    horde(&Shop.Worker.via/1)
  end

  test "lease-machine" do
    {:ok, [server], []} =
      :ra.start_cluster(:default, :leases, {:module, Shop.Leases, %{}}, leases: node())

    command = &elem(:ra.process_command(server, &1), 1)

    borrow = fn name ->
      with {:ok, token, _ttl} <- command.({:acquire, name, make_ref()}),
           do: command.({:release, name, token})
    end

    check(&command.({:acquire, &1, :ann}), &(borrow.(&1) == {:error, {:held_by, :ann}}))
  end

  test "ra-cluster" do
    {:ok, _started, []} = Shop.Raft.form()
    check(&Shop.Raft.command(&1, {:put, &1, 1}), &(Shop.Raft.get(&1) == {:ok, 1}))
  end

  defp entity(module),
    do: check(&module.call(&1, {:put, "n", 1}), &(module.call(&1, {:get, "n"}) == 1))

  defp store(module),
    do: check(&module.put(&1, &1, 0, :new), &(module.fetch(&1) == {:ok, {1, :new}}))

  defp limiter(module, options \\ []) do
    limited? = &match?({:error, {:retry_after, _seconds}}, module.check(&1))
    exhaust = &Enum.find(1..1_000, fn _request -> limited?.(&1) end)
    check(exhaust, limited?, Keyword.put_new(options, :fill, limited?))
  end

  defp cache(get, options \\ []),
    do: check(&get.(&1, fn _key -> 1 end), &cached?(get, &1), options)

  defp cached?(get, key) do
    get.(key, fn _key -> throw(:miss) end) in [1, {:ok, 1}]
  catch
    :miss -> false
  end

  defp lock(run, busy) do
    hold = fn key ->
      owner = self()
      spawn_link(fn -> run.(key, fn -> send(owner, :held) && Process.sleep(:infinity) end) end)
      assert_receive :held
    end

    check(hold, &(run.(&1, fn -> :ran end) == busy))
  end

  defp horde(via) do
    remove = fn key ->
      {:via, module, {registry, _key} = name} = via.(key)
      module.unregister_name(name)
      # The registry applies its CRDT's diff after it has replied.
      :sys.get_state(registry)
    end

    check(&Agent.start_link(fn -> nil end, name: via.(&1)), &is_pid(GenServer.whereis(via.(&1))),
      remove: remove
    )
  end

  defp replicas(module, written_by) do
    merge = &module.merge(&1, written_by.(&2))
    data(%{}, merge, &(merge.(&1, &2) == &1))
  end

  defp data(empty, add, has?) do
    agent = start_supervised!({Agent, fn -> empty end}, id: :data)

    check(
      &Agent.update(agent, fn data -> add.(data, &1) end),
      &Agent.get(agent, fn data -> has?.(data, &1) end)
    )
  end
end
