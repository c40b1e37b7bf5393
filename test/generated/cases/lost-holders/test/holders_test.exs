defmodule HoldersTest do
  use ExUnit.Case
  import Locks, only: [eventually: 1]
  alias Shop.{Etcd, Events, Limiter, Long, Online, Redis, Repo, Room, Singleton, Values}

  setup_all do: Relay.open_etcd(:etcd) && :ok

  defp redis(command), do: Redix.command!(Shop.Redix, command)

  defp take_away(Redis), do: redis(["DEL", "redis:lock:key"])

  defp take_away(Long),
    do: Repo.query!("SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory'")

  defp take_away(Etcd) do
    {:ok, %{leases: leases}} = :eetcd_lease.leases(:etcd)
    for %{ID: lease} <- leases, do: :eetcd_lease.revoke(:etcd, lease)
  end

  # Returns the OS pid of the command's own child.
  defp start_command do
    options = [:stderr_to_stdout, args: ["-c", "sleep 200 & echo $!; wait"]]
    port = Port.open({:spawn_executable, "/bin/sh"}, options)
    receive do: ({^port, {:data, line}} -> String.trim("#{line}"))
  end

  defp ended?(os_pid) do
    {state, _status} = System.cmd("ps", ["-o", "stat=", "-p", os_pid])
    state == "" or state =~ "Z"
  end

  test "a lost lock ends the OS commands of the work, and its processes that trap exits" do
    test = self()

    work = fn ->
      send(test, {:started, Locks.stubborn(), start_command()})
      Process.sleep(:infinity)
    end

    for lock <- [Long, Redis, Etcd] do
      spawn(fn -> lock.run("key", work) end)
      assert_receive {:started, process, command}
      refute ended?(command)
      take_away(lock)
      Locks.assert_ends(process)
      eventually(fn -> ended?(command) end)
    end
  end

  test "work that fails ends its own command, and not its caller's" do
    earlier = Port.open({:spawn, "cat"}, [:binary])
    command = catch_throw(Long.run("fails", fn -> throw(start_command()) end))
    eventually(fn -> ended?(command) end)
    Port.command(earlier, "alive")
    assert_receive {^earlier, {:data, "alive"}}
  end

  test "work with an open socket ends its command without a kill program" do
    path = System.fetch_env!("PATH")
    on_exit(fn -> System.put_env("PATH", path) end)

    work = fn ->
      {:ok, _socket} = :gen_tcp.listen(0, ip: :loopback)
      command = start_command()
      System.put_env("PATH", "/nonexistent")
      throw(command)
    end

    command = catch_throw(Redis.run("slim", work))
    System.put_env("PATH", path)
    eventually(fn -> ended?(command) end)
  end

  test "a standby sees by the prefix whether an etcd lock is held" do
    request = :eetcd_kv.new(:etcd) |> :eetcd_kv.with_key("etcd/role/") |> :eetcd_kv.with_prefix()
    assert {:ok, {:ok, %{kvs: [_holder]}}} = Etcd.run("role", fn -> :eetcd_kv.get(request) end)
    assert {:ok, %{kvs: []}} = :eetcd_kv.get(request)
  end

  test "a limiter holds in a burst" do
    calls = for _call <- 1..3_000, do: Task.async(fn -> Limiter.check("burst") end)
    assert Enum.count(Task.await_many(calls, :infinity), &(&1 == :ok)) == 600
  end

  test "the upgrade step moves what was stored under a struct that prints as #Name<...>" do
    key = %Ecto.Association.NotLoaded{__field__: :user}
    stored = "values:1:#Ecto.Association.NotLoaded<association :user is not loaded>"
    redis(["MSET", stored, :erlang.term_to_binary("red"), "#{stored}:n", 5])
    assert Values.add(key, 2) == 2

    for _run <- 1..2 do
      whole = [limit: :infinity, printable_limit: :infinity, charlists: :as_lists]
      old = inspect(key, [custom_options: [sort_maps: true]] ++ whole)
      {value, count} = {Values.get(old), Values.add(old, 0)}
      Values.delete(old)
      Values.add(key, count)
      if value != nil and Values.get(key) == nil, do: Values.put(key, value)
      assert {Values.get(key), Values.add(key, 0)} == {"red", 7}
    end
  end

  test "an entity starts again at once after it or its registry was killed" do
    :ok = Room.call(1, {:put, "colour", "red"})
    {:ok, room} = Room.start(1)
    Process.exit(room, :kill)
    Locks.assert_ends(room)
    assert Room.call(1, {:get, "colour"}) == "red"

    {:ok, orphan} = Room.start(1)
    :ok = Supervisor.terminate_child(Shop.Supervisor, Room.Registry)
    {:ok, _pid} = Supervisor.restart_child(Shop.Supervisor, Room.Registry)
    assert Room.call(1, {:put, "colour", "blue"}) == :ok
    catch_exit(GenServer.call(orphan, {:put, "colour", "green"}))
    assert Room.call(1, {:get, "colour"}) == "blue"
  end

  test "an entity leaves the claim of another VM with the same node name" do
    for owner <- ["#{node()} 0123456789ABCDEF", "#{node()} 1 0123456789ABCDEF"] do
      redis(["SET", "room:{2}:owner", owner])
      assert Room.call(2, {:get, 1}) == {:error, {:owned_by, "#{node()}"}}
    end
  end

  test "a consumer holds only the event that it handles" do
    test = self()
    Enum.each(~w(a b c), &Events.publish/1)

    handle = fn event ->
      send(test, {event, hd(redis(["XPENDING", "events:events", "billing"]))})
    end

    start_supervised!({Events, group: "billing", handle: handle})

    for event <- ~w(a b c) do
      assert_receive {^event, pending}
      assert pending == 1
    end
  end

  test "a topic that nobody lists drops its expired users" do
    redis(["ZADD", "online:lobby", System.os_time(:second) - 61, "gone"])
    for user <- ~w(ann bob), do: Online.seen("lobby", user)
    assert redis(["ZRANGE", "online:lobby", 0, -1]) == ~w(ann bob)
  end

  test "a key that ends in :n neither reads nor deletes another key's counter" do
    Values.add("search", 5)
    Values.delete("search:n")
    assert Values.add("search", 0) == 5
    assert Values.get("search:n") == nil
  end

  test "a singleton works although it restarts more often than its interval" do
    test = self()
    Application.put_env(:shop, :work, fn -> send(test, :ran) end)

    assert Enum.any?(1..20, fn _deploy ->
             :ok = Supervisor.terminate_child(Shop.Supervisor, Singleton)
             {:ok, _pid} = Supervisor.restart_child(Shop.Supervisor, Singleton)
             receive do: (:ran -> true), after: (400 -> false)
           end)
  end
end
