defmodule Locks do
  @moduledoc "One way to call every lock: `{:ok, result}`, or `{:error, reason}` if the work did not finish."
  import ExUnit.Assertions

  def run(lock, key, work) do
    case lock do
      Shop.Ring -> lock.run(key, {:erlang, :apply, [work, []]})
      Shop.Short -> lock.run(key, work, wait: 0)
      Shop.Long -> {:ok, lock.run(key, work, wait: 0)}
      fenced when fenced in [Shop.Fenced, Shop.Brief] -> lock.run(key, fn _fence -> work.() end)
      _other -> lock.run(key, work)
    end
  rescue
    error in RuntimeError -> {:error, error.message}
  catch
    :exit, reason -> {:error, reason}
  end

  def free?(lock, key), do: run(lock, key, fn -> :ran end) == {:ok, :ran}

  @doc "Starts a caller and its work, which both trap exits. The work calls `first`, and waits for `:finish`."
  def hold(lock, key, first \\ fn -> :ok end) do
    test = self()

    work = fn ->
      Process.flag(:trap_exit, true)
      send(test, {:working, self(), first.()})
      receive do: (:finish -> :finished)
    end

    caller =
      spawn(fn ->
        Process.flag(:trap_exit, true)
        send(test, {:returned, run(lock, key, work)})
      end)

    assert_receive {:working, worker, result}
    %{caller: caller, worker: worker, first: result}
  end

  @doc "Starts a linked process that ignores exit signals."
  def stubborn do
    parent = self()

    pid =
      spawn_link(fn ->
        Process.flag(:trap_exit, true)
        send(parent, {:traps, self()})
        Process.sleep(:infinity)
      end)

    receive do: ({:traps, ^pid} -> pid)
  end

  def assert_ends(pid) do
    monitor = Process.monitor(pid)
    assert_receive {:DOWN, ^monitor, _, _, _}
  end

  def eventually(check, tries \\ 400) do
    with falsy when falsy in [nil, false] <- check.() do
      assert tries > 0, "The condition never held."
      Process.sleep(50)
      eventually(check, tries - 1)
    end
  end
end
