defmodule WorkerTest do
  use ExUnit.Case

  @pairs [{Shop.Thing, Shop.Thing.Worker}, {Shop.Horde, Shop.Worker}]

  test "a worker outlives its tasks and programs" do
    for {supervisor, worker} <- @pairs do
      {:ok, pid} = supervisor.start_child({worker, :busy})

      :sys.replace_state(pid, fn state ->
        Task.await(Task.async(fn -> :ok end))
        System.cmd("true", [])
        receive do: ({:EXIT, _, :normal} = signal -> send(self(), signal))
        state
      end)

      send(pid, :unexpected)
      assert GenServer.call(pid, :state) == :busy
    end
  end

  test "a process that keeps crashing stops no other" do
    test = self()

    for {supervisor, worker} <- @pairs do
      {:ok, other} = supervisor.start_child({worker, :other})
      {:ok, _pid} = supervisor.start_child({Agent, fn -> send(test, {worker, self()}) end})

      for _ <- 1..10 do
        assert_receive {^worker, pid}
        Process.exit(pid, :kill)
      end

      assert GenServer.call(other, :state) == :other
    end
  end
end
