defmodule ProcessesTest do
  use SqlCase

  describe "entity" do
    @describetag recipe: :order
    alias MyApp.Order, as: Entity

    defp process(id), do: elem(hd(Registry.lookup(Entity.Registry, id)), 0)

    test "concurrent callers share one process, whose state outlives it" do
      assert Enum.uniq(concurrently(10, &Entity.call(1, {:put, &1, &1}))) == [:ok]
      assert Entity.call("1", {:put, :colour, nil}) == :ok
      assert Entity.call(1, {:put, :colour, "red"}) == :ok
      assert Entity.start(1) == {:ok, :ok}
      assert Entity.call(1, :typo) == {:error, :unknown_request}

      monitor = Process.monitor(process("1"))
      send(process("1"), :timeout)
      assert_receive {:DOWN, ^monitor, :process, _, {:shutdown, :moved}}
      assert sql(~s|SELECT owner FROM "order"|) == [[""]]
      assert Entity.call(1, {:get, :colour}) == "red"
      assert for(key <- 1..10, do: Entity.call(1, {:get, key})) == Enum.to_list(1..10)
    end

    test "an overtaken process writes nothing, and a dead owner is replaced" do
      assert Entity.call(:a, {:put, "n", 1}) == :ok
      sql(~s|INSERT INTO "order_nodes" VALUES ('other@host', now() + interval '1 hour')|)
      sql(~s|UPDATE "order" SET owner = 'other@host', version = version + 1|)
      assert Entity.call(:a, {:put, "n", 2}) == {:error, {:owned_by, "other@host"}}
      sql(~s|UPDATE "order_nodes" SET alive_until = now() WHERE node = 'other@host'|)
      assert Entity.call(:a, {:get, "n"}) == 1
      # Reads the stored keys as the recipe's drill file does.
      assert sql(~s|SELECT jsonb_object_keys(data) FROM "order"|) == [["n"]]
    end

    test "the heartbeat outlives every outage, and signs off at shutdown" do
      for outage <- outages(), do: during(outage, fn -> tick(Entity.Heartbeat, :beat) end)
      assert sql(~s|SELECT node FROM "order_nodes"|) == [["#{node()}"]]
      stop_supervised!(Entity.Heartbeat)
      assert sql(~s|SELECT node FROM "order_nodes"|) == []

      during(:sandbox, fn ->
        assert GenServer.stop(start_supervised!(Entity.Heartbeat, restart: :temporary)) == :ok
      end)
    end
  end

  describe "cached values" do
    @describetag recipe: :default
    alias MyApp.Default, as: Cache

    test "any kind of key and value, and a change drops the copy" do
      assert Cache.get(:beta) == nil
      # As text, it would be the same key as `["a", "bc"]`.
      assert_raise FunctionClauseError, fn -> apply(Cache, :get, [["ab", "c"]]) end

      for value <- [%{"on" => true}, [1, [2]], false, nil] do
        assert Cache.put(:beta, value) == :ok
        assert Cache.get("beta") == value
      end

      sql(~s|INSERT INTO "default" VALUES ('1', '1')|)
      tick(Cache, :sweep)
      assert Cache.get(1) == 1
      sql(~s|UPDATE "default" SET value = '2'|)
      assert Cache.get(1) == 1
      tick(Cache, {:changed, "1"})
      assert Cache.get(1) == 2
    end

    test "a transaction can read a value, but not store one that it may roll back" do
      store = fn -> Cache.put(:key, 1) end
      assert_raise ArgumentError, ~r/after the commit/, fn -> in_transaction(store) end
      assert in_transaction(fn -> Cache.get(:key) end) == nil
    end

    test "an expired copy is served while the database is away" do
      sql(~s|INSERT INTO "default" VALUES ('key', '1')|)
      assert Cache.get(:key) == 1

      for outage <- outages() do
        :ets.update_element(Cache, "key", {3, System.monotonic_time(:millisecond) - 1})
        assert during(outage, fn -> Cache.get(:key) end) == 1
      end
    end
  end

  @tag recipe: :where, start: false
  test "shards: each customer gets its database, and the caller gets its repo back" do
    alias MyApp.Where, as: Shards
    [hostname: host, port: port, username: user, password: password] = server()
    for name <- ["eu", "us"], do: admin("CREATE DATABASE #{name}")

    urls =
      for name <- ["eu", "us"], do: {name, "ecto://#{user}:#{password}@#{host}:#{port}/#{name}"}

    Application.put_env(:my_app, :where_databases, urls)
    start_children(:where)
    sql(~s|INSERT INTO "where_customers" VALUES ('1', 'eu'), ('acme', 'us')|)
    database = fn -> hd(hd(sql("SELECT current_database()"))) end

    nested = fn ->
      assert_raise ArgumentError, ~r/customer 2 is not in/, fn -> Shards.run(2, database) end
      [database.(), Shards.run(:acme, database), database.()]
    end

    assert Shards.run(1, nested) == ["eu", "us", "eu"]
    assert database.() == "app"
  end

  @tag recipe: :union
  test "documents: an edit that could not be saved is saved with the next, and compaction loses none" do
    alias MyApp.Union, as: Documents
    {:ok, doc} = Documents.open(1)
    assert Documents.open("1") == {:ok, doc}

    edit = fn update, state ->
      Yex.apply_update(doc, update)
      Documents.update_v1(state, update, "1", doc)
    end

    state = edit.("a", :saved)
    state = during(:read_only, fn -> edit.("b", state) end)
    state = edit.("d", edit.("c", state))
    # On a slow machine, the retry of "b" comes first.
    assert sql(~s|SELECT data FROM "union" ORDER BY id|) -- [["b"]] == [["a"], ["abc"], ["d"]]

    sql(~s|INSERT INTO "union" (document, data) VALUES ('1', 'e')|)
    assert Documents.unbind(state, "1", doc) == :ok
    assert sql(~s|SELECT data FROM "union"|) == [["abcde"]]
    Agent.stop(doc)
    {:ok, doc} = Documents.open(1)
    assert Yex.encode_state_as_update(doc) == {:ok, "abcde"}
  end

  @tag recipe: :union
  test "documents: edits are saved after an outage, although their document has closed" do
    alias MyApp.Union, as: Documents
    {:ok, doc} = Documents.open(2)

    edit = fn update, state ->
      Yex.apply_update(doc, update)
      Documents.update_v1(state, update, "2", doc)
    end

    during(:read_only, fn ->
      {_, monitor} = spawn_monitor(fn -> edit.("b", edit.("a", :saved)) && exit(:closed) end)
      assert_receive {:DOWN, ^monitor, _, _, :closed}
      Agent.stop(doc)
    end)

    assert eventually(fn -> List.first(sql(~s|SELECT data FROM "union"|)) end) == ["ab"]
  end

  @tag recipe: :union
  test "documents: a process that is killed during a save leaves the earlier retry running" do
    alias MyApp.Union, as: Documents
    {:ok, doc} = Documents.open(3)
    state = during(:read_only, fn -> Documents.update_v1(:saved, "a", "3", doc) end)

    Repo.transaction(fn ->
      sql(~s|LOCK TABLE "union"|)
      editor = spawn(fn -> Documents.update_v1(state, "b", "3", doc) end)
      eventually(fn -> sql("SELECT 1 FROM pg_locks WHERE NOT granted") != [] end)
      Process.exit(editor, :kill)
    end)

    assert eventually(fn -> ["a"] in sql(~s|SELECT data FROM "union"|) end)
  end
end
