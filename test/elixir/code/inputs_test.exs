# Generated code on one node, given what it does not expect: nil, other ids than strings, callbacks that
# raise, stray messages and missing set-up.
defmodule InputsTest do
  use ExUnit.Case, async: false
  import ExUnit.CaptureLog

  alias MyApp.PeerCluster

  @moduletag :capture_log

  setup do
    start_supervised!({Phoenix.PubSub, name: MyApp.PubSub})
    :ok
  end

  defp cached(MyApp.PubsubCacheCache = cache, key, load), do: cache.get(key, load)
  defp cached(cache, key, load), do: cache.get(key, 60_000, load)

  # Checks that the process still answers, so it has not crashed on an earlier message.
  defp survives!(pid), do: :sys.get_state(pid)

  for cache <- [MyApp.LocalCacheOther, MyApp.PubsubCache, MyApp.PubsubCacheCache] do
    test "#{inspect(cache)} caches nil, and passes on what a loader raises without caching it" do
      cache = unquote(cache)
      start_supervised!(cache)

      for {key, value} <- [{1, nil}, {:beta, false}, {{:user, 1}, {:error, :gone}}] do
        assert cached(cache, key, fn ^key -> value end) == value
        assert cached(cache, key, fn _key -> :loaded_again end) == value
      end

      assert_raise KeyError, fn -> cached(cache, "a", &Map.fetch!(Map.new(), &1)) end
      assert catch_exit(cached(cache, "a", &exit/1)) == "a"
      assert catch_throw(cached(cache, "a", &throw/1)) == "a"
      assert cached(cache, "a", &String.upcase/1) == "A"
    end
  end

  test "the last copy is served while the source times out, but not after it was invalidated" do
    alias MyApp.PubsubCacheCache, as: Cache
    pid = start_supervised!(Cache)
    assert Cache.get(1, fn 1 -> :old end) == :old
    Cachex.del(Cache.Copies, {:fresh, 1})
    assert Cache.get(1, &exit({:timeout, &1})) == :old
    :ok = Cache.invalidate(1)
    survives!(pid)
    assert catch_exit(Cache.get(1, &exit({:timeout, &1}))) == {:timeout, 1}
  end

  test "the cache and the counters survive an unrelated message on their topic" do
    for {module, topic} <- [
          {MyApp.PubsubCache, "pubsub_cache"},
          {MyApp.CountersPerNodeOther, "counters_per_node_other"}
        ] do
      start_supervised!(module)
      pid = Process.whereis(module)
      assert Registry.keys(MyApp.PubSub, pid) == [topic]
      Phoenix.PubSub.broadcast(MyApp.PubSub, topic, {:created, 1})
      survives!(pid)
    end
  end

  test "counter keys are compared literally, not as match patterns" do
    alias MyApp.{CountersPerNodeOther, CountersPerNodeRate}
    start_supervised!(CountersPerNodeOther)
    keys = [1, :_, {:page, 1}, %{page: 1}, %{page: 1, part: 2}]
    for key <- keys, do: CountersPerNodeOther.add(key)
    assert Enum.map(keys, &CountersPerNodeOther.total/1) == [1, 1, 1, 1, 1]

    start_supervised!(CountersPerNodeRate)
    for _ <- 1..601, do: CountersPerNodeRate.check(%{user: 1, path: "/"})
    assert CountersPerNodeRate.check(%{user: 1}) == :ok
  end

  test "the per-node limiter refuses only the client that has used its share" do
    alias MyApp.SharePerNodeOther, as: Limiter
    start_supervised!(Limiter)

    PeerCluster.eventually!(fn ->
      Enum.any?(1..201, fn _ -> Limiter.check({10, 0, 0, 1}) != :ok end)
    end)

    assert Limiter.check({10, 0, 0, 2}) == :ok
  end

  test "a non-string topic fails in the caller, not in every node's relay" do
    Application.put_env(:my_app, :region, "eu")
    pid = start_supervised!(MyApp.RelayOther)
    assert_raise FunctionClauseError, fn -> apply(MyApp.RelayOther, :broadcast, [:news, 1]) end
    survives!(pid)
  end

  test "an entity keeps its state after an unknown request" do
    alias MyApp.HashRingOther, as: Rooms
    start_supervised!({Registry, keys: :unique, name: Rooms.Registry})
    start_supervised!({DynamicSupervisor, name: Rooms.Supervisor})
    start_supervised!(Rooms.Ring)
    :ok = Rooms.call(1, {:put, :colour, :red})
    assert Rooms.call(1, :typo) == {:error, :unknown_request}
    assert Rooms.call(1, {:get, :colour}) == :red
  end

  test "the keeper survives a failing id lookup and entities that cannot start" do
    for ids <- [fn -> raise "the database is down" end, fn -> [1, 2] end] do
      pid = start_supervised!({MyApp.HashRingAlways.Keeper, ids})
      log = capture_log(fn -> send(pid, :start) && survives!(pid) end)
      assert log =~ ~r/the database is down|unknown registry.*unknown registry/s
      :ok = stop_supervised(MyApp.HashRingAlways.Keeper)
    end
  end

  test "the keeper is silent under Ecto's sandbox" do
    refused = fn -> :erlang.error(%{__struct__: DBConnection.OwnershipError}) end
    pid = start_supervised!({MyApp.HashRingAlways.Keeper, refused})
    assert capture_log(fn -> send(pid, :start) && survives!(pid) end) == ""
  end

  test "a Horde worker takes its name back when it was dropped, and stops when another has it" do
    alias MyApp.HordeOther, as: Cluster
    start_supervised!(Cluster)
    name = Cluster.via(1)
    {:ok, pid} = Cluster.start_child({Cluster.Worker, 1})

    drop = fn ->
      :sys.replace_state(pid, &tap(&1, fn _ -> Registry.unregister(Cluster.Registry, 1) end))
    end

    drop.()
    assert GenServer.whereis(name) == nil
    send(pid, {:check_name, 1})
    survives!(pid)
    assert GenServer.whereis(name) == pid

    monitor = Process.monitor(pid)
    drop.()
    {:ok, _owner} = Registry.register(Cluster.Registry, 1, nil)
    send(pid, {:check_name, 1})
    assert_receive {:DOWN, ^monitor, :process, _pid, :shutdown}, 60_000
  end

  test "an exception in an update reaches the caller and leaves the value unchanged" do
    Application.put_env(:mnesia, :dir, ~c"mnesia-inputs")
    Application.put_env(:my_app, :mnesia_nodes, [node()])
    on_exit(fn -> :mnesia.stop() && File.rm_rf!("mnesia-inputs") end)
    start_supervised!(MyApp.RingCopiesOther)
    # As in an application: the supervision tree starts first, and the table is made later.
    start_supervised!(MyApp.MnesiaOther.Heal)
    assert MyApp.MnesiaOther.form() == :ok

    for {store, value} <- [{MyApp.RingCopiesOther, %{}}, {MyApp.MnesiaOther, {:ok, %{}}}] do
      store.update(1, fn nil -> %{} end)
      assert_raise KeyError, fn -> store.update(1, &Map.fetch!(&1, :seats)) end
      assert store.get(1) == value
    end
  end

  test "Mnesia: a call that overlaps with a restart returns an error, and calls may nest" do
    alias MyApp.MnesiaOther, as: Table
    Application.put_env(:mnesia, :dir, ~c"mnesia-restart")
    Application.put_env(:my_app, :mnesia_nodes, [node()])
    on_exit(fn -> :mnesia.stop() && File.rm_rf!("mnesia-restart") end)
    Table.start()
    assert Table.update(1, fn nil -> Table.get(1) end) == {:ok, {:ok, nil}}

    for server <- [:mnesia_tm, :mnesia_locker],
        call <- [fn -> Table.get(1) end, fn -> Table.update(1, & &1) end] do
      pid = Process.whereis(server)
      :sys.suspend(pid)
      :erlang.trace(pid, true, [:receive])
      caller = Task.async(call)
      assert_receive {:trace, ^pid, :receive, {_from, _request}}, 30_000
      :stopped = :mnesia.stop()
      assert {:error, _reason} = Task.await(caller, 30_000)
      assert {:error, _reason} = call.()
      Table.start()
      assert call.() == {:ok, {:ok, nil}}
    end
  end

  test "no store starts without a data directory" do
    Application.delete_env(:mnesia, :dir)
    Application.put_env(:my_app, MyApp.RaOther.Raft, nodes: [node()])

    for name <- [RaOther.Raft, RaftGroupsOther.Raft, KhepriOther, MnesiaOther],
        do: assert_raise(ArgumentError, ~r/dir\b/, fn -> Module.concat(MyApp, name).start() end)
  end

  for {option, variable} <- [
        ra: "RA_DATA_DIR",
        "raft-groups": "RA_DATA_DIR",
        khepri: "KHEPRI_DATA_DIR",
        mnesia: "MNESIA_DIR"
      ] do
    test "#{option}: production needs an absolute directory, and ignores a drill's settings" do
      variable = unquote(variable)
      file = "#{unquote(option)}-other/config/runtime.exs"
      read = &inspect(Config.Reader.read!(file, env: &1))
      on_exit(fn -> Enum.each([variable, "NETSPLIT_NODES"], &System.delete_env/1) end)
      System.put_env("NETSPLIT_NODES", "drill@127.0.0.1")
      set_members("a@127.0.0.1")
      for env <- [:dev, :test], do: assert(read.(env) =~ "drill-")

      for env <- [:prod, :staging] do
        for value <- [nil, "", "data"] do
          if value, do: System.put_env(variable, value), else: System.delete_env(variable)
          assert Exception.message(catch_error(read.(env))) =~ variable
        end

        System.put_env(variable, "/volume")
        assert read.(env) =~ "/volume"
        refute read.(env) =~ "drill"
      end
    end
  end

  test "under Mix, production needs the members too, or each node would form its own group" do
    System.put_env("RA_DATA_DIR", "/volume")
    on_exit(fn -> System.delete_env("RA_DATA_DIR") end)
    set_members("")
    error = catch_error(Config.Reader.read!("ra-other/config/runtime.exs", env: :prod))
    assert Exception.message(error) =~ "CLUSTER_NODES must list"
  end

  defp set_members(names) do
    System.put_env("CLUSTER_NODES", names)
    on_exit(fn -> System.delete_env("CLUSTER_NODES") end)
  end

  test "a migration needs none of a node's variables, and gets no directory in their place" do
    saved = System.get_env()
    on_exit(fn -> System.put_env(saved) end)
    on_exit(fn -> System.delete_env("RELEASE_COMMAND") end)

    for {name, _value} <- saved,
        name =~ ~r/^(RA|KHEPRI|MNESIA|REDIS|NODE|CLUSTER|POD)_/,
        do: System.delete_env(name)

    System.put_env("RELEASE_COMMAND", "eval")
    files = Path.wildcard("*/config/runtime.exs")
    assert "ra-other/config/runtime.exs" in files

    for file <- files,
        do: refute(inspect(Config.Reader.read!(file, env: :prod)) =~ "dir:", file)
  end

  test "polling starts without its file and with a malformed URL, and keeps its values over a restart" do
    alias MyApp.PollingOther, as: Settings
    File.mkdir_p!("polling/my_app/ebin")
    File.mkdir_p!("polling/my_app/priv")
    Code.append_path("polling/my_app/ebin")

    for url <- [nil, "no scheme"] do
      Application.put_env(:my_app, :polling_other_url, url)
      survives!(start_supervised!(Settings))
      assert Settings.get("beta", :default) == :default
      :ok = stop_supervised(Settings)
    end

    File.write!("polling/my_app/priv/polling_other.json", ~s({"beta": false}))
    :persistent_term.put(Settings, %{"beta" => true})
    start_supervised!(Settings)
    assert Settings.get(:beta) == true
  end

  test "a singleton runs only on the instance that is named" do
    alias MyApp.OneInstanceOther, as: Instance

    for {run, children} <- [{false, 0}, {true, 1}] do
      Application.put_env(:my_app, Instance, run: run)
      pid = start_supervised!({Instance, {Agent, fn -> :work end}})
      assert Supervisor.count_children(pid).active == children
      :ok = stop_supervised(Instance)
    end
  end
end
