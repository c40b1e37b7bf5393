# Generated code against a real Redis, which each test starts for itself.
defmodule RedisTest do
  use ExUnit.Case, async: false
  import ExUnit.CaptureLog

  alias MyApp.{
    PeerCluster,
    RedisConcurrency,
    RedisEntity,
    RedisOther,
    RedisPresence,
    RedisRateLimit
  }

  setup do
    {:ok, socket} = :gen_tcp.listen(0, ip: {127, 0, 0, 1})
    {:ok, port} = :inet.port(socket)
    :ok = :gen_tcp.close(socket)
    # The server ends when its input is closed: with the test, or by `stop/1`.
    script = "redis-server --bind 127.0.0.1 --port #{port} --save '' >/dev/null & read _; kill $!"
    server = Port.open({:spawn_executable, "/bin/sh"}, args: ["-c", script])
    PeerCluster.eventually!(fn -> listens?(port) end)
    start_supervised!({Redix, port: port, name: MyApp.Redix})
    %{server: server, port: port}
  end

  defp listens?(port) do
    case :gen_tcp.connect({127, 0, 0, 1}, port, active: false) do
      {:ok, socket} -> :gen_tcp.close(socket) == :ok
      {:error, _reason} -> false
    end
  end

  defp stop(%{server: server, port: port}) do
    Port.close(server)
    PeerCluster.eventually!(fn -> not listens?(port) end)
  end

  defp redis(command), do: Redix.command!(MyApp.Redix, command)

  test "a key is in progress during its work, and a duplicate afterwards" do
    again = fn -> MyApp.RedisIdempotency.once("a", fn -> flunk("ran twice") end) end
    first = MyApp.RedisIdempotency.once("a", fn -> {:ok, again.()} end)
    assert first == {:ok, {:error, :in_progress}}
    assert again.() == :duplicate
  end

  test "a token stays revoked until it has expired" do
    MyApp.RedisRevocation.revoke("a", System.os_time(:second) + 600)
    MyApp.RedisRevocation.revoke("old", 1)
    assert Enum.filter(["a", "b", "old"], &MyApp.RedisRevocation.revoked?/1) == ["a"]
  end

  test "points add up, and equal scores share a rank" do
    alias MyApp.RedisLeaderboard, as: Board
    for {player, points} <- [ann: 4, ann: 6, bob: 3, cy: 3], do: Board.add(:week, player, points)
    assert Board.top(:week, 1) == [{"ann", 10}]
    assert Enum.map([:ann, :bob, :cy, :di], &Board.rank(:week, &1)) == [1, 2, 2, nil]
  end

  test "values have keys of any type, and deleting a key deletes its counter" do
    keys = ["a", 1, :beta, {:user, 1}, Enum.to_list(1..60), Enum.to_list(1..61)]
    keys = keys ++ for last <- ["a", "b"], do: {String.duplicate("x", 5_000) <> last}
    for key <- keys, do: :ok = RedisOther.put(key, %{key: key})
    for key <- keys, do: assert(RedisOther.get(key) == %{key: key})

    assert RedisOther.add(1, 5) == 5
    :ok = RedisOther.delete(1)
    assert {RedisOther.get(1), RedisOther.add(1, 0)} == {nil, 0}
  end

  @tag :capture_log
  test "the limiter counts an IP address, and lets requests pass without Redis", context do
    address = {10, 0, 0, 1}

    PeerCluster.eventually!(fn ->
      RedisRateLimit.check(address) == :ok and redis(["DBSIZE"]) == 1
    end)

    [key] = redis(["KEYS", "*"])
    assert redis(["TTL", key]) in 1..60
    redis(["SET", key, 600, "EX", 600])

    PeerCluster.eventually!(fn ->
      match?({:error, {:retry_after, _}}, RedisRateLimit.check(address))
    end)

    assert RedisRateLimit.check({10, 0, 0, 2}) == :ok

    stop(context)

    PeerCluster.eventually!(fn ->
      capture_log(fn -> assert RedisRateLimit.check(address) == :ok end) =~ "without a limit"
    end)
  end

  test "a slot is taken once, renewed and released" do
    [client, first, second] = [{10, 0, 0, 1}, make_ref(), make_ref()]
    assert RedisConcurrency.take(client, first, 1) == :ok
    assert RedisConcurrency.take(client, first, 1) == :ok
    assert RedisConcurrency.take(client, second, 1) == {:error, :full}
    :ok = RedisConcurrency.release(client, first)
    assert RedisConcurrency.take(client, second, 1) == :ok
  end

  test "a topic that nobody reads expires, and an error of Redis is not returned as a list of users" do
    for id <- [1, 2], do: :ok = RedisPresence.seen("lobby", id)
    :ok = RedisPresence.left("lobby", 2)
    [key] = redis(["KEYS", "*"])
    assert redis(["TTL", key]) in 1..60
    assert RedisPresence.online("lobby") == ["1"]

    redis(["SET", key, "something else"])
    assert Exception.message(catch_error(RedisPresence.online("lobby"))) =~ "WRONGTYPE"
  end

  test "an entity is one process for 1 and \"1\", keeps its state, and stops when its claim is taken" do
    start_supervised!({Registry, keys: :unique, name: RedisEntity.Registry})
    start_supervised!({DynamicSupervisor, name: RedisEntity.Supervisor})
    assert RedisEntity.call(1, {:put, "colour", "red"}) == :ok
    assert RedisEntity.call("1", :typo) == {:error, :unknown_request}

    {:ok, pid} = RedisEntity.start("1")
    :ok = GenServer.stop(pid)
    PeerCluster.eventually!(fn -> Registry.count(RedisEntity.Registry) == 0 end)
    assert RedisEntity.call("1", {:get, "colour"}) == "red"

    [owner] = redis(["KEYS", "*:owner"])
    redis(["SET", owner, "other@host 1"])
    assert RedisEntity.call(1, {:put, "colour", "blue"}) == {:error, :lost}
    PeerCluster.eventually!(fn -> Registry.count(RedisEntity.Registry) == 0 end)
    assert RedisEntity.call(1, {:get, "colour"}) == {:error, {:owned_by, "other@host"}}
  end

  test "a counter does not expire, and a cart keeps the items of two devices" do
    1..20 |> Task.async_stream(fn _ -> MyApp.RedisCounter.add(7) end) |> Stream.run()
    assert {MyApp.RedisCounter.total("7"), MyApp.RedisCounter.total(:other)} == {20, 0}
    assert redis(["TTL", "redis_counter:7"]) == -1

    for {item, quantity} <- [{:a, 1}, {2, 5}, {2, 3}, {:c, 1}, {:c, 0}],
        do: :ok = MyApp.RedisCart.put(1, item, quantity)

    assert MyApp.RedisCart.items("1") == %{"a" => 1, "2" => 3}
    assert redis(["TTL", "redis_cart:1"]) > 86_400
    :ok = MyApp.RedisCart.clear(1)
    assert MyApp.RedisCart.items(1) == %{}
  end

  test "a lock excludes, is renewed, and is released after work that raises", context do
    alias MyApp.RedisLock, as: Lock
    assert Lock.run(1, fn -> Lock.run("1", fn -> :twice end) end) == {:ok, {:ok, :twice}}
    other = fn -> Task.await(Task.async(fn -> Lock.run("1", fn -> :twice end) end)) end
    assert Lock.run(1, other) == {:ok, {:error, :held}}
    assert_raise RuntimeError, "failed", fn -> Lock.run(1, fn -> raise "failed" end) end

    renewed = fn ->
      redis(["PERSIST", "redis_lock:lock:1"])
      PeerCluster.eventually!(fn -> redis(["PTTL", "redis_lock:lock:1"]) > 0 end)
    end

    assert Lock.run(1, renewed, 6_000) == {:ok, true}
    assert redis(["DBSIZE"]) == 0
    stop(context)
    assert {:error, %{__exception__: true}} = Lock.run(1, fn -> flunk("ran without a lock") end)
  end

  test "work whose lock was taken over is killed, and leaves the new holder's key" do
    test = self()

    work = fn ->
      send(test, {:working, self()})
      redis(["SET", "redis_lock:lock:1", "other"])
      Process.sleep(:infinity)
    end

    assert MyApp.RedisLock.run(1, work, 3_000) == {:error, :lost}
    assert_received {:working, worker}
    refute Process.alive?(worker)
    assert redis(["GET", "redis_lock:lock:1"]) == "other"
  end

  test "a leader stops its child when it loses the key or Redis, and releases the key", context do
    alias MyApp.RedisLeader, as: Leader
    key = "redis_leader:leader"
    child = {Agent, fn -> Process.register(self(), :leading) end}

    leads? = fn ->
      send(Leader, :claim)
      :sys.get_state(Leader, :infinity)
      if Leader.leader?(), do: PeerCluster.eventually!(fn -> Process.whereis(:leading) end)
      Process.whereis(:leading) != nil
    end

    start_supervised!({Leader, child})
    assert leads?.()
    assert redis(["TTL", key]) in 1..30
    redis(["SET", key, "other"])
    refute leads?.()
    stop_supervised!(Leader)
    assert redis(["GET", key]) == "other"

    redis(["DEL", key])
    start_supervised!({Leader, child})
    assert leads?.()
    stop_supervised!(Leader)
    assert {redis(["GET", key]), Process.whereis(:leading)} == {nil, nil}

    start_supervised!({Leader, child})
    assert leads?.()
    stop(context)
    refute leads?.()
  end

  @tag :capture_log
  test "each group gets every event, and one that failed is delivered again" do
    alias MyApp.RedisEvents, as: Events
    {test, stream} = {self(), "redis_events:events"}
    [first | _] = for event <- ~w(a b c), do: Events.publish(event)
    failing = start_supervised!({Agent, fn -> ["a"] end})

    billing = fn event ->
      if event in Agent.get_and_update(failing, &{&1, []}), do: raise("failed")
      send(test, {:billing, event})
    end

    start_supervised!({Events, group: "billing", handle: billing})
    start_supervised!({Events, group: "mail", handle: &send(test, {:mail, &1})})
    for event <- ~w(a b c), do: assert_receive({:mail, ^event}, 30_000)
    for event <- ~w(b c), do: assert_receive({:billing, ^event}, 30_000)

    # As if a consumer had died with it two minutes ago.
    redis(["XCLAIM", stream, "billing", "dead", 0, first, "IDLE", 120_000])
    assert_receive {:billing, "a"}, 30_000
    PeerCluster.eventually!(fn -> hd(redis(["XPENDING", stream, "billing"])) == 0 end)

    redis(["FLUSHALL"])
    Events.publish("d")
    assert_receive {:mail, "d"}, 30_000
  end
end
