for lock <- Application.fetch_env!(:shop, :locks) do
  defmodule Module.concat(lock, Test) do
    use ExUnit.Case, async: true
    import Locks
    @lock lock

    setup_all do: eventually(fn -> free?(@lock, "ready") end) && :ok

    test "a nested call runs, and the key stays held" do
      holder = hold(@lock, "nested", fn -> free?(@lock, "nested") end)
      assert holder.first
      refute free?(@lock, "nested")
      assert free?(@lock, "another")
      send(holder.worker, :finish)
      assert_receive {:returned, _result}
      eventually(fn -> free?(@lock, "nested") end)
    end

    test "work that raises frees the key, and its caller no longer holds it" do
      assert_raise KeyError, fn -> run(@lock, "raises", fn -> raise KeyError end) end
      Task.await(Task.async(fn -> eventually(fn -> free?(@lock, "raises") end) end), :infinity)
      assert Process.get(:held_locks, %{}) == %{}
    end

    test "a caller that traps exits gets no message" do
      Process.flag(:trap_exit, true)
      assert free?(@lock, "traps")
      assert free?(@lock, "traps again")
      refute_received _any
    end

    if Code.ensure_loaded?(Module.concat(lock, Watchdog)) do
      test "failed work leaves no task, and its caller keeps its own processes" do
        {:ok, supervisor} = Task.Supervisor.start_link()

        work = fn ->
          task = fn -> Task.Supervisor.async(supervisor, Process, :sleep, [:infinity]).pid end
          # The last task may not have begun to run.
          raise KeyError, term: [task.(), stubborn(), task.()]
        end

        for key <- 1..50 do
          error = assert_raise KeyError, fn -> run(@lock, "tasks #{key}", work) end
          refute Enum.any?(error.term, &Process.alive?/1)
        end

        assert Process.alive?(supervisor)
        assert Process.info(self(), :trap_exit) == {:trap_exit, false}
      end
    end

    # The ring runs the work in the key's process, which keeps the key until the work ends.
    if lock != Shop.Ring do
      test "a key is still held inside the work for another key" do
        inner = fn -> run(@lock, "b", fn -> free?(@lock, "a") end) end
        assert run(@lock, "a", inner) == {:ok, {:ok, true}}
      end

      test "work ends with its caller" do
        holder = hold(@lock, "orphan")
        Process.exit(holder.caller, :kill)
        assert_ends(holder.worker)
      end
    end
  end
end
