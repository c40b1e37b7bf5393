defmodule CallbacksTest do
  use ExUnit.Case

  def crash, do: Task.await(Task.async(fn -> exit(:shutdown) end))

  test "a load that hangs frees its key" do
    {:ok, owner} = Shop.Cache.get(:hung, 0, {:erlang, :self, []})
    monitor = Process.monitor(owner)
    spawn(Shop.Cache, :get, [:hung, 0, {Process, :sleep, [:infinity]}])
    assert_receive {:DOWN, ^monitor, _, _, :killed}
    assert Shop.Cache.get(:hung, 0, {Kernel, :abs, [1]}) == {:ok, 1}
  end

  test "a task that crashes in a load keeps the copy" do
    assert Shop.Cache.get(:task, 0, {Kernel, :abs, [1]}) == {:ok, 1}
    catch_exit(Shop.Cache.get(:task, 0, {__MODULE__, :crash, []}))
    assert Shop.Cache.get(:task, 600_000, {Kernel, :abs, [2]}) == {:ok, 1}
  end

  test "a keeper goes on after an id that fails" do
    test = self()
    start = fn id -> if id == 1, do: crash(), else: send(test, :started) end
    send(start_supervised!({Shop.Keeper, ids: fn -> [1, 2] end, start: start}), :start_missing)
    assert_receive :started
  end

  test "concurrent updates all count, and leave no message for a caller that traps exits" do
    add = fn _ -> Shop.Values.update(:count, &((&1 || 0) + 1)) end
    1..50 |> Task.async_stream(add, max_concurrency: 50, timeout: 60_000) |> Stream.run()
    Process.flag(:trap_exit, true)
    assert_raise KeyError, fn -> Shop.Values.update(:count, &Map.fetch!(Map.new(), &1)) end
    assert Shop.Values.get(:count) == 50
    refute_received _any
  end
end
