defmodule LocksTest do
  use SqlCase

  @held "FROM pg_locks WHERE locktype = 'advisory' AND granted"

  # Loses updates unless the callers take turns.
  defp count_under(lock) do
    sql("CREATE TABLE counter AS SELECT 0 AS n")

    concurrently(15, fn _ ->
      lock.run(1, fn ->
        [[n]] = sql("SELECT n FROM counter")
        sql("UPDATE counter SET n = $1", [n + 1])
      end)
    end)

    sql("SELECT n FROM counter")
  end

  # Building an index concurrently waits for every older snapshot, on any table.
  defp index_concurrently do
    session = start_supervised!({Postgrex, server() ++ [database: "app"]}, id: :migration)
    Postgrex.query!(session, "CREATE TABLE unrelated (n integer)", [])
    Postgrex.query!(session, "SET lock_timeout = '10s'", [])
    Postgrex.query!(session, "CREATE INDEX CONCURRENTLY ON unrelated (n)", [])
  end

  describe "lock" do
    alias MyApp.Only, as: Lock

    test "callers of one key take turns", do: assert(count_under(Lock) == [[15]])

    test "waiters leave the pool free, and give up" do
      work = blocked_work()
      holder = Task.async(fn -> Lock.run(:key, work) end)
      assert_receive {:working, worker}
      waiters = for n <- 1..12, do: waiting(fn -> Lock.run("key", fn -> n end, wait: 60_000) end)
      assert Lock.run(:other, fn -> nil end) == {:ok, nil}
      assert_raise RuntimeError, ~r/still locked/, fn -> Lock.run(:key, work, wait: 0) end
      finish(worker, 0)
      assert Task.await_many([holder | waiters], :infinity) == for(n <- 0..12, do: {:ok, n})
    end

    test "neither waiter nor holder delays an index" do
      work = blocked_work()
      holder = Task.async(fn -> Lock.run(1, work) end)
      assert_receive {:working, worker}
      waiter = waiting(fn -> Lock.run(1, fn -> :second end, wait: 60_000) end)
      index_concurrently()
      finish(worker, :first)
      assert Task.await_many([holder, waiter], :infinity) == [ok: :first, ok: :second]
    end

    test "a rollback returns an error, and the caller's timeout applies" do
      assert Lock.run(1, fn -> Repo.rollback(:no) end) == {:error, :no}
      error = catch_error(Lock.run(1, fn -> sql("SELECT pg_sleep(10)") end, timeout: 100))
      assert error.__struct__ in [DBConnection.ConnectionError, Postgrex.Error]
    end
  end

  describe "long lock" do
    alias MyApp.For, as: Long

    test "callers of one key take turns", do: assert(count_under(Long) == [[15]])

    test "holders and waiters take nothing from the pool" do
      work = blocked_work()
      holders = for key <- 1..12, do: Task.async(fn -> Long.run(key, work) end)
      for _ <- holders, do: assert_receive({:working, _})
      waiters = for n <- 1..12, do: waiting(fn -> Long.run("1", fn -> n end) end)
      assert sql("SELECT count(*) #{@held}") == [[12]]
      for holder <- holders, do: finish(holder.pid, nil)
      assert Enum.uniq(Task.await_many(holders, :infinity)) == [nil]
      assert Task.await_many(waiters, :infinity) == Enum.to_list(1..12)
    end

    test "it waits for another node's session, and neither waiter nor holder delays an index" do
      other = start_supervised!({Postgrex, server() ++ [database: "app"]}, id: :other)
      Postgrex.query!(other, "SELECT pg_advisory_lock(hashtextextended('for:1', 0))", [])
      waiter = Task.async(fn -> Long.run(1, fn -> :ran end) end)
      asking = "SELECT 1 FROM pg_stat_activity WHERE query LIKE 'SELECT pg%advisory_lock%$1%'"
      eventually(fn -> admin(asking) != [] end)
      work = blocked_work()
      holder = Task.async(fn -> Long.run(2, work) end)
      assert_receive {:working, worker}

      index_concurrently()
      finish(worker, :done)
      assert Task.await(holder, :infinity) == :done
      assert Task.yield(waiter, 0) == nil
      stop_supervised!(:other)
      assert Task.await(waiter, :infinity) == :ran
    end

    test "a raise or a kill frees the key, a lost session stops the work, and calls may nest" do
      assert_raise ArithmeticError, fn -> Long.run(1, fn -> raise ArithmeticError end) end
      work = blocked_work()
      spawn(fn -> Long.run(1, work) end)
      assert_receive {:working, worker}
      Process.exit(worker, :kill)

      {worker, monitor} = spawn_monitor(fn -> Long.run(1, work) end)
      assert_receive {:working, ^worker}
      admin("SELECT pg_terminate_backend(pid) #{@held}")
      assert_receive {:DOWN, ^monitor, :process, _, _}
      assert Long.run(1, fn -> Long.run(1, fn -> :aborted end) end) == :aborted
    end

    test "it works under the sandbox" do
      Application.put_env(
        :my_app,
        Repo,
        [pool: Ecto.Adapters.SQL.Sandbox] ++ Application.get_env(:my_app, Repo)
      )

      assert during(:sandbox, fn -> Long.run(1, fn -> :ran end) end) == :ran
    end
  end

  describe "periodic job" do
    @describetag recipe: :when
    alias MyApp.When, as: Job

    # The period is long enough never to end during a test.
    @every :timer.hours(24 * 365 * 100)

    defp runs(function), do: length(String.split(capture_log(function), "MyApp.When ran")) - 1

    defp instance(id, every),
      do: start_supervised!(%{id: id, start: {GenServer, :start_link, [Job, [every: every]]}})

    test "three nodes run it once per period, whether they check in turn or at once" do
      nodes = for id <- 1..3, do: instance(id, @every)
      assert runs(fn -> Enum.each(nodes, &tick(&1, :run)) end) == 1

      for _period <- 1..5 do
        sql(~s|UPDATE "when_runs" SET started_at = started_at - interval '100 years'|)
        assert runs(fn -> concurrently(3, &tick(Enum.at(nodes, &1 - 1), :run)) end) == 1
        assert runs(fn -> Enum.each(nodes, &tick(&1, :run)) end) == 0
      end
    end

    test "its own timer runs it in one period after another" do
      instance(1, 100)
      started = fn -> sql(~s|SELECT started_at::text FROM "when_runs"|) end
      first = eventually(fn -> List.first(started.()) end)
      assert eventually(fn -> started.() != [first] end)
    end

    test "run/0 is busy while another node works, and its placeholder deletes nothing" do
      sql("CREATE TABLE sessions AS SELECT now() - interval '1 day' AS expires_at")

      Repo.transaction(fn ->
        assert {:ok, _} = Job.run()
        assert concurrently(1, fn _ -> Job.run() end) == [error: :busy]
      end)

      assert sql("SELECT count(*) FROM sessions") == [[1]]
    end

    test "its lock does not delay an index" do
      Repo.transaction(fn ->
        assert {:ok, _} = Job.run()
        index_concurrently()
      end)
    end

    test "it outlives every outage, and runs afterwards" do
      for outage <- outages(),
          do: assert(runs(fn -> during(outage, fn -> tick(Job, :run) end) end) == 0)

      assert runs(fn -> tick(Job, :run) end) == 1
    end
  end

  test "leader: the child runs only while the session holds the lock" do
    test = self()
    other = start_supervised!({Postgrex, server() ++ [database: "app"]}, id: :other)
    Postgrex.query!(other, "SELECT pg_advisory_lock(hashtext('MyApp.Primary'))", [])
    leader = start_supervised!({MyApp.Primary, {Agent, fn -> send(test, {:leading, self()}) end}})
    children = Supervisor.which_children(leader)
    {_, candidate, _, _} = List.keyfind(children, MyApp.Primary.Candidate, 0)
    :sys.replace_state(candidate, &%{&1 | handover: 0}, :infinity)

    tick(candidate, :claim)
    refute MyApp.Primary.leader?()

    stop_supervised!(:other)
    assert_receive {:leading, child}

    monitor = Process.monitor(child)
    admin("SELECT pg_terminate_backend(pid) #{@held}")
    assert_receive {:DOWN, ^monitor, :process, _, _}

    assert_receive {:leading, _next}
    :ok = Supervisor.terminate_child(leader, MyApp.Primary.Candidate)
    assert sql("SELECT 1 #{@held}") == []
  end
end
