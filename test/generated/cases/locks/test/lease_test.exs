defmodule LeaseTest do
  use ExUnit.Case, async: true
  import Locks
  alias Shop.Fenced.Watchdog

  defp now, do: System.monotonic_time(:millisecond)
  defp hang, do: Process.sleep(:infinity)

  @tag timeout: 30_000
  test "work is killed before its Raft lock expires" do
    eventually(fn -> free?(Shop.Brief, "ready") end)
    assert run(Shop.Brief, "slow", &hang/0) == {:error, :timeout}
  end

  test "each holder has a higher token, and a nested call has its holder's" do
    eventually(fn -> free?(Shop.Fenced, "started") end)

    assert {:ok, {first, {:ok, first}}} =
             Shop.Fenced.run(1, &{&1, Shop.Fenced.run(1, fn n -> n end)})

    assert {:ok, second} = Shop.Fenced.run(1, & &1)
    assert second > first
  end

  test "a grant that arrives late starts no work" do
    assert Watchdog.run(%{asked: now() - 2, lasts: 1}, fn -> flunk("ran") end) == {:error, :lost}
  end

  test "a renewal that hangs or has no answer does not keep the work alive" do
    for renew <- [&hang/0, fn -> :unknown end] do
      lease = %{asked: now(), lasts: 300, renew: renew}
      assert Watchdog.run_isolated(lease, &hang/0) == {:error, :lost}
    end
  end

  test "killed work takes along the processes that it started, and no others" do
    {test, owner, foreign} = {self(), spawn(&hang/0), stubborn()}

    spawn(fn ->
      earlier = stubborn()

      work = fn ->
        Process.link(foreign)
        {:ok, child} = Agent.start_link(&stubborn/0)
        send(test, {:started, earlier, Agent.get(child, & &1)})
        hang()
      end

      Watchdog.run(%{asked: now(), lasts: 600_000}, work, owner)
    end)

    assert_receive {:started, earlier, grandchild}
    Process.exit(owner, :kill)
    assert_ends(grandchild)
    assert Process.alive?(earlier)
    assert Process.alive?(foreign)
  end

  test "killed work takes along the tasks of a supervised stream" do
    {test, owner} = {self(), spawn(&hang/0)}
    supervisor = start_supervised!(Task.Supervisor)

    each = fn _element ->
      Process.flag(:trap_exit, true)
      send(test, {:started, self()})
      hang()
    end

    stream = Task.Supervisor.async_stream(supervisor, [1], each, timeout: :infinity)
    lease = %{asked: now(), lasts: 600_000}
    spawn(fn -> Watchdog.run(lease, fn -> Stream.run(stream) end, owner) end)

    assert_receive {:started, task}
    Process.exit(owner, :kill)
    assert_ends(task)
    assert Process.alive?(supervisor)
  end

  test "failed work spares the children of a task supervisor that it has only linked" do
    supervisor = start_supervised!(Task.Supervisor)
    {:ok, agent} = DynamicSupervisor.start_child(supervisor, {Agent, fn -> nil end})
    {:ok, other} = DynamicSupervisor.start_child(supervisor, {Agent, fn -> nil end})
    Agent.get(agent, fn _state -> Process.link(other) end)
    test = self()

    {:ok, earlier} =
      Task.Supervisor.start_child(supervisor, fn ->
        Process.flag(:trap_exit, true)
        send(test, :traps)
        hang()
      end)

    assert_receive :traps

    work = fn ->
      Process.link(agent)
      {:ok, _child} = Agent.start_link(fn -> Process.link(earlier) end)
      throw(:failed)
    end

    assert catch_throw(Watchdog.run(%{asked: now(), lasts: 600_000}, work)) == :failed
    assert Enum.all?([agent, other, earlier], &Process.alive?/1)
    Process.exit(earlier, :kill)
  end

  test "work is killed although its tasks link and monitor each other" do
    {test, owner} = {self(), spawn(&hang/0)}

    watch = fn ->
      other = receive(do: (pid -> pid))
      Process.link(other)
      Process.monitor(other)
      send(test, :watches)
      hang()
    end

    work = fn ->
      [one, other] = [Task.async(watch).pid, Task.async(watch).pid]
      send(one, other)
      send(other, one)
      hang()
    end

    worker = spawn(fn -> Watchdog.run(%{asked: now(), lasts: 600_000}, work, owner) end)
    assert_receive :watches
    assert_receive :watches
    Process.exit(owner, :kill)
    assert_ends(worker)
  end
end
