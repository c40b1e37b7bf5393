defmodule LeadersTest do
  use ExUnit.Case
  import ExUnit.CaptureLog
  alias Shop.{Chief, Chore, Job, Leader, Proxy, Repo, Room}

  setup_all do
    for id <- [Leader, Chief, Chore, Job],
        do: :ok = Supervisor.terminate_child(Shop.Supervisor, id)

    # A second candidate for the same lock.
    File.read!("lib/shop/leader.ex")
    |> String.replace("defmodule Shop.Leader", "defmodule Rival")
    |> Code.compile_string()

    :ok
  end

  # It ignores every exit signal but `:kill`, and as an `Agent` never finishes its start.
  defp stubborn(test) do
    fn ->
      Process.flag(:trap_exit, true)
      send(test, {:working, self()})
      receive do: (:crash -> Task.await(Task.async(fn -> raise "failed" end)))
    end
  end

  defp assert_exits(pid) do
    monitor = Process.monitor(pid)
    assert_receive {:DOWN, ^monitor, :process, _pid, _reason}
  end

  defp tick(server, message) do
    send(server, message)
    :sys.get_state(server, 20_000)
  end

  defp redis(command), do: Redix.command!(Shop.Redix, command)

  defp start_behind_proxy(child) do
    config = Application.fetch_env!(:shop, Repo)
    url = URI.parse(config[:url])
    proxied = to_string(%{url | port: Proxy.listen(url.port)})
    Application.put_env(:shop, Repo, Keyword.put(config, :url, proxied))
    start_supervised!(child)
    Application.put_env(:shop, Repo, config)
    assert_receive {:session, session}
    session
  end

  test "after a silent failover, a standby leads once the old child is dead" do
    session = start_behind_proxy({Leader, {Agent, stubborn(self())}})
    assert_receive {:working, old}
    start_supervised!({Rival, {Agent, stubborn(self())}})
    Proxy.lose(session)
    assert_receive {:working, new}
    refute Process.alive?(old)
    send(new, :crash)
  end

  test "a session that holds the lock keeps the others out" do
    test = self()

    Repo.transaction(fn ->
      Repo.query!("SELECT pg_advisory_xact_lock(hashtext('Shop.Leader'))")
      session = start_behind_proxy({Leader, {Agent, fn -> send(test, :leading) end}})
      assert Leader.claim("") == {:error, :held}
      Proxy.lose(session)
    end)

    # The standby has to give up its silent connection first.
    assert_receive :leading, 60_000
  end

  test "a check of the job that gets no reply ends" do
    job = start_supervised!({Job, every: :timer.hours(1)})

    check = fn ->
      Repo.query!("LOCK TABLE job_runs")
      assert capture_log(fn -> tick(job, :run) end) =~ "Shop.Job timed out"
    end

    Repo.transaction(check, timeout: :infinity)
  end

  test "a job whose task crashes runs again" do
    test = self()

    Application.put_env(:shop, :work, fn ->
      send(test, {:keepalive, Repo.query!("SHOW tcp_keepalives_idle").rows})
      Task.await(Task.async(fn -> raise "failed" end))
    end)

    job = start_supervised!({Job, every: 400})
    for _run <- 1..2, do: assert_receive({:keepalive, [["5"]]})
    assert Process.alive?(job)
  end

  test "work on the leader of Oban may crash, and ends with the lease" do
    peer = Oban.Registry.whereis(Oban, Oban.Peer)
    tick(peer, :election)
    chore = start_supervised!({Chore, stubborn(self())})
    send(chore, :work)
    assert_receive {:working, first}
    send(first, :crash)
    send(chore, :work)
    assert_receive {:working, second}

    Repo.query!("UPDATE oban_peers SET node = 'other', expires_at = '2999-01-01'")
    tick(peer, :election)
    assert_exits(second)
  end

  test "a lost key in Redis ends a child that hangs in its start" do
    start_supervised!({Chief, {Agent, stubborn(self())}})
    assert_receive {:working, child}
    redis(["SET", "chief:leader", "other"])
    tick(Chief, :claim)
    refute Process.alive?(child)
  end

  test "an entity that was busy beyond its claim gives no stale reply" do
    :ok = Room.call(1, {:put, "colour", "red"})
    {:ok, room} = Room.start(1)
    test = self()

    :sys.replace_state(
      room,
      fn state ->
        # The read is next in the mailbox, before any renewal.
        send(room, {:"$gen_call", {test, :read}, {:get, "colour"}})
        Enum.find(Stream.interval(100), fn _ -> redis(["GET", "room:{1}:owner"]) == nil end)
        state
      end,
      :infinity
    )

    assert_exits(room)
    refute_received {:read, _colour}
    assert Room.call(1, {:get, "colour"}) == "red"
  end

  test "concurrent callers of an entity all learn its owner" do
    redis(["SET", "room:{2}:owner", "other@host 1"])
    replies = Task.async_stream(1..500, fn _ -> Room.call(2, {:get, 1}) end, max_concurrency: 50)
    assert Enum.uniq(replies) == [ok: {:error, {:owned_by, "other@host"}}]
  end

  test "an entity that cannot load its state gives up its claim" do
    redis(["SET", "room:{3}:state", "not a term"])
    assert {:error, %ArgumentError{}} = Room.call(3, {:get, 1})
    assert redis(["GET", "room:{3}:owner"]) == nil
  end
end
