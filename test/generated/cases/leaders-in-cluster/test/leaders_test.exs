defmodule LeadersTest do
  use ExUnit.Case
  alias Shop.{Leader, Singleton}

  setup_all do
    :ok = Supervisor.terminate_child(Shop.Supervisor, Leader)
  end

  defp command(command), do: Leader.Raft.command(make_ref(), command, 60)
  defp id, do: :sys.get_state(Leader, :infinity).id

  # It ignores every exit signal but `:kill`.
  defp stubborn(test) do
    fn ->
      Process.flag(:trap_exit, true)
      send(test, {:working, self()})
      Process.sleep(:infinity)
    end
  end

  defp assert_killed(pid, cause) do
    monitor = Process.monitor(pid)
    cause.()
    assert_receive {:DOWN, ^monitor, :process, _pid, :killed}, 15_000
  end

  test "a held lease is refused, and the next holder gets a larger token" do
    test = self()
    start_supervised!({Leader, {Agent, fn -> send(test, {:token, Leader.fence()}) end}})
    assert_receive {:token, token}, 60_000
    assert command({:take, "other"}) == {:error, :held}
    stop_supervised!(Leader)
    assert Leader.fence() == nil
    assert command({:take, "other"}) == {:ok, token + 1}
    command({:leave, "other"})
  end

  def claim(_id), do: Agent.get(:store, & &1, :infinity)
  def release(_id), do: :ok

  test "a claim that blocks does not keep the child alive" do
    start_supervised!({Agent, fn -> Process.register(self(), :store) && {:ok, 1} end})
    times = [interval: 100, silence: 2_000, shutdown: 100, handover: 0]
    {:ok, _pid} = Leader.Candidate.start_link(__MODULE__, {Task, stubborn(self())}, times)
    assert_receive {:working, worker}
    assert_killed(worker, fn -> :sys.suspend(:store) end)
  end

  test "a lost lease ends a child that hangs in its start, and its busy worker" do
    children = [{Task, stubborn(self())}, {Agent, fn -> Process.sleep(:infinity) end}]
    start = {Supervisor, :start_link, [children, [strategy: :one_for_one]]}
    start_supervised!({Leader, %{id: :work, start: start, type: :supervisor}})
    assert_receive {:working, worker}, 60_000

    assert_killed(worker, fn -> command({:leave, id()}) end)
  end

  test "a child that cannot start costs only the lease" do
    test = self()

    child = fn ->
      send(test, {:starting, self(), Leader.fence()})

      receive do:
                (
                  :go -> :ok
                  :fail -> raise "no database"
                )
    end

    leader = start_supervised!({Leader, {Agent, child}})
    assert_receive {:starting, first, token}, 60_000
    old_id = id()
    send(first, :fail)
    assert_receive {:starting, second, next_token}
    send(second, :go)
    assert next_token > token
    assert Process.whereis(Leader) == leader

    # The first release arrives late.
    :sys.suspend(leader, :infinity)
    command({:leave, old_id})
    assert command({:take, "other"}) == {:error, :held}
  end

  test "a singleton outlives a task that crashes in its work" do
    {test, singleton} = {self(), Process.whereis(Singleton)}

    Application.put_env(:shop, :work, fn ->
      send(test, :ran)
      Task.await(Task.async(fn -> raise "failed" end))
    end)

    :timer.send_interval(50, singleton, :work)
    monitor = Process.monitor(singleton)

    for _run <- 1..5 do
      assert_receive message
      assert message == :ran
    end

    assert Process.demonitor(monitor, [:info])
  end

  test "a singleton that loses a conflict kills its work" do
    :ok = Supervisor.terminate_child(Shop.Supervisor, Singleton)
    Application.put_env(:shop, :work, stubborn(self()))
    {:ok, singleton} = Supervisor.restart_child(Shop.Supervisor, Singleton)
    :timer.send_interval(50, singleton, :work)
    assert_receive {:working, worker}

    # The first process of the VM sorts first, and so wins.
    assert_killed(worker, fn ->
      Singleton.resolve(Singleton, singleton, Process.whereis(:init))
    end)

    assert :sys.get_state(singleton) == :standby
  end
end
