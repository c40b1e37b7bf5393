defmodule BuffersAndCopiesTest do
  use ExUnit.Case

  alias Shop.{Chore, Event, Job, Latest, Local, Online, Quota, Revoked, Room, Rows}
  alias Shop.{Scores, Settings, Sums}

  defp sql(statement), do: Shop.Repo.query!(statement).rows
  defp stop(child), do: :ok = Supervisor.terminate_child(Shop.Supervisor, child)
  defp start(child), do: {:ok, _pid} = Supervisor.restart_child(Shop.Supervisor, child)
  defp flush(server), do: send(server, :write) && :sys.get_state(server, :infinity)
  defp room(id), do: GenServer.whereis({:via, Registry, {Room.Registry, id}})

  defp at_once(count, call),
    do: Task.await_many(for(n <- 1..count, do: Task.async(fn -> call.(n) end)), :infinity)

  # Runs `meanwhile` after the next query that holds `text`, before its caller gets the result.
  defp overlap(text, call, meanwhile) do
    :telemetry.attach(text, [:shop, :repo, :query], &__MODULE__.hold/4, {text, self()})
    task = Task.async(call)
    assert_receive {:held, pid}
    result = meanwhile.()
    send(pid, :continue)
    Task.await(task, :infinity)
    result
  end

  def hold(_event, _times, %{query: query}, {text, test}) do
    if query =~ text do
      :telemetry.detach(text)
      send(test, {:held, self()})
      receive(do: (:continue -> :ok))
    end
  end

  defp accepted?(write) do
    write.() == :ok
  rescue
    ArgumentError -> false
  end

  for {buffer, table} <- [{Rows, "rows"}, {Latest, "latest"}, {Sums, "sums"}] do
    @tag buffer: buffer, table: table
    test "#{table}: every accepted write survives a stop", %{buffer: buffer, table: table} do
      add = if buffer == Latest, do: &Latest.report(&1, 1), else: &buffer.add/1
      at_once(20, fn caller -> for n <- 1..50, do: :ok = add.("#{caller} #{n}") end)
      flush(buffer)
      :ok = add.("last")
      late = fn -> accepted?(fn -> add.("late") end) end
      late? = overlap(~s|INTO "#{table}"|, fn -> stop(buffer) end, late)
      start(buffer)
      assert sql(~s|SELECT count(*) FROM "#{table}"|) == [[if(late?, do: 1_002, else: 1_001)]]
      # With them, reading the size waits for every scheduler.
      refute :ets.info(buffer, :decentralized_counters)
    end
  end

  test "sums and quotas count each call once, between flushes and over a restart" do
    at_once(20, fn _caller ->
      for n <- 1..45 do
        assert {Sums.add(:shared, 2), Quota.check(:shared)} == {:ok, :ok}
        if rem(n, 20) == 0, do: Enum.each([Sums, Quota], &flush/1)
      end
    end)

    for child <- [Sums, Quota], do: stop(child) && start(child)
    assert Sums.total(:shared) == 1_800
    assert Enum.count(1..200, fn _ -> Quota.check(:shared) == :ok end) == 100
  end

  test "a connection does not outlive the writer that lists it" do
    [first, second] = for _ <- 1..2, do: elem(Agent.start(fn -> Online.enter(1) end), 1)
    Online.enter(2)
    Online.leave()
    Agent.stop(first, :shutdown)
    flush(Online)
    assert {Online.online?(1), Online.online?(2)} == {true, false}
    monitor = Process.monitor(second)
    stop(Online) && start(Online)
    assert_receive {:DOWN, ^monitor, _, _, _}
  end

  test "a node whose rows were cleaned up lists its users again" do
    Online.enter(3)
    for _ <- 1..2, do: flush(Online)
    sql("WITH dead AS (DELETE FROM online_nodes) DELETE FROM online")
    for _ <- 1..2, do: flush(Online)
    assert Online.online?(3)
  end

  test "a load that overlaps a put is not kept" do
    Settings.put(:key, 1)

    overlap(~s|FROM "settings"|, fn -> Settings.get(:key) end, fn ->
      Phoenix.PubSub.subscribe(Shop.PubSub, "settings")
      Settings.put(:key, %{a: [2]})
      assert_receive {:changed, "key"}
      :sys.get_state(Settings)
    end)

    assert Settings.get(:key) == %{"a" => [2]}
  end

  test "a check that overlaps a revocation is not kept" do
    overlap(~s|FROM "revoked"|, fn -> Revoked.revoked?("a") end, fn ->
      Phoenix.PubSub.subscribe(Shop.PubSub, "revoked")
      Revoked.revoke("a", 0)
      assert_receive {:changed, "a"}
      :sys.get_state(Revoked.Cache)
    end)

    assert {Revoked.revoked?("a"), Revoked.revoked?("b"), Revoked.clean()} == {true, false, 1}
  end

  test "concurrent misses share a load, and later calls need none" do
    for get <- [&Local.get(%{}, 600_000, &1), &Revoked.Cache.get(%{}, &1)] do
      assert [value] = Enum.uniq(at_once(50, fn _ -> get.(fn _ -> make_ref() end) end))
      assert get.(fn _ -> :again end) == value
    end
  end

  test "concurrent points add up" do
    at_once(30, &Scores.add(:board, rem(&1, 3), rem(&1, 3)))
    assert Scores.top(:board, 2) == [{"2", 20}, {"1", 10}]
    assert {Scores.rank(:board, 0), Scores.rank(:board, :nobody)} == {3, nil}
  end

  test "starting an id stops a process that has lost it" do
    assert Room.start("lost") == {:ok, :ok}
    sql("INSERT INTO room_nodes VALUES ('other', now() + interval '1 hour')")
    sql("UPDATE room SET owner = 'other', version = version + 1 WHERE id = 'lost'")
    assert {Room.start("lost"), room("lost")} == {:moved, nil}
    assert Room.call("lost", {:get, 1}) == {:error, {:owned_by, "other"}}
  end

  test "a process that stops or crashes frees its id for other nodes" do
    crash = &catch_exit(Room.call(&1, {:put, 1, {:no, :json}}))

    for finish <- [&GenServer.stop(room(&1)), crash, &Room.call(&1, :stop)] do
      assert Room.call("free", {:put, 1, 1}) == :ok
      finish.("free")
      assert sql("SELECT owner, data FROM room WHERE id = 'free'") == [["", %{"1" => 1}]]
    end
  end

  test "a process that has lost the database stops without another query" do
    assert Room.call("outage", {:put, 1, 1}) == :ok
    GenServer.stop(room("outage"), {%DBConnection.ConnectionError{message: "closed"}, []})
    assert sql("SELECT owner FROM room WHERE id = 'outage'") == [["#{node()}"]]
    assert Room.call("outage", {:get, 1}) == 1
  end

  test "a call that reaches a stopping node can be repeated" do
    Enum.each([Room.Supervisor, Room.Registry], &stop/1)
    on_exit(fn -> Enum.each([Room.Registry, Room.Supervisor], &start/1) end)
    assert Room.call_here("1", {:get, 1}) == :moved
  end

  test "an event can have more receivers than a statement has parameters for" do
    assert length(Event.publish(1, %{}, Enum.to_list(1..12_000))) == 12_000
  end

  test "a job is unique if its caller asks for that" do
    assert {:ok, %{conflict?: false}} = Job.enqueue(1)
    assert {:ok, %{conflict?: false}} = Job.enqueue(1)
    assert {:ok, %{conflict?: true}} = Job.enqueue(1, unique: [period: 600])
  end

  test "nodes that share a name all lead, as the leader's documentation warns" do
    leads =
      for {node, id} <- Enum.with_index(["a", "b", "a"]) do
        options = [conf: %{Oban.config() | node: node}, name: :"peer#{id}"]
        Oban.Peers.Database.leader?(start_supervised!({Oban.Peers.Database, options}, id: id))
      end

    assert leads == [true, false, true]
  end

  test "a task that timed out ends with its round, and the next round runs" do
    test = self()

    Application.put_env(:shop, :work, fn ->
      task = Task.async(Process, :sleep, [:infinity])
      send(test, {:task, task.pid})
      Task.await(task, 0)
    end)

    chore = Process.whereis(Chore)

    for _round <- 1..2 do
      send(chore, :work)
      assert_receive {:task, pid}
      monitor = Process.monitor(pid)
      assert_receive {:DOWN, ^monitor, _, _, _}
    end
  end

  test "a cache restarts while its old copies are still stopping" do
    for _ <- 1..20, do: stop(Revoked.Cache) && start(Revoked.Cache)
    refute Revoked.revoked?("c")
  end
end
