defmodule MyApp.Thing.Watchdog do
  @moduledoc """
  Kills work before its lock can expire, even if the work traps exits or a renewal hangs.

  A lease `:lasts` for some milliseconds from the monotonic time at which it was `:asked` for, so
  a slow reply does not extend it. Its optional `:renew` is called ten times in that period.
  `:ok` starts a new period, `:unknown` does not, and `:lost` or an exception kills the work.
  """

  @type lease :: %{optional(:renew) => function, asked: integer, lasts: non_neg_integer}

  @doc "Runs the work in the caller, which is killed with it. An expired lease starts no work."
  @spec run(lease, function, pid) :: {:ok, term} | {:error, :lost}
  def run(lease, work, owner \\ self()) do
    if left(lease) == 0, do: {:error, :lost}, else: {:ok, watched(lease, work, owner)}
  end

  @doc "Runs the work in a new process that ends with the caller. Raises what the work raises."
  @spec run_isolated(lease, function) :: {:ok, term} | {:error, :lost}
  def run_isolated(lease, work) do
    {owner, tag} = {self(), make_ref()}
    callers = [owner | Process.get(:"$callers", [])]

    {_worker, monitor} =
      spawn_monitor(fn ->
        # As in a `Task`: Ecto's sandbox and Mox find the test through it.
        Process.put(:"$callers", callers)
        send(owner, {tag, attempt(lease, work, owner)})
      end)

    ended = await_exit(monitor)

    receive do
      {^tag, {kind, reason, stack}} -> :erlang.raise(kind, reason, stack)
      {^tag, result} -> result
    after
      0 -> if ended == :killed, do: {:error, :lost}, else: exit(ended)
    end
  end

  defp attempt(lease, work, owner) do
    run(lease, work, owner)
  catch
    kind, reason -> {kind, reason, __STACKTRACE__}
  end

  defp watched(lease, work, owner) do
    worker = self()
    watchdog = spawn(fn -> watch(lease, worker, owner) end)

    try do
      work.()
    after
      # Once it is down, it cannot kill a caller that has moved on.
      Process.exit(watchdog, :kill)
      await_exit(Process.monitor(watchdog))
    end
  end

  defp watch(lease, worker, owner) do
    watchdog = self()
    Process.flag(:trap_exit, true)
    Enum.each([worker, owner], &Process.monitor/1)
    if lease[:renew], do: spawn_link(fn -> renew(lease, watchdog) end)
    await_loss(lease)
    Process.exit(worker, :kill)
    exit(:shutdown)
  end

  defp await_loss(lease) do
    receive do
      {:renewed, asked} -> await_loss(%{lease | asked: asked})
      _a_process_ended -> :ok
    after
      left(lease) -> :ok
    end
  end

  defp renew(lease, watchdog) do
    Process.sleep(div(lease.lasts, 10))
    asked = System.monotonic_time(:millisecond)
    answer = lease.renew.()
    if answer == :ok, do: send(watchdog, {:renewed, asked})
    if answer != :lost, do: renew(lease, watchdog)
  end

  defp left(lease), do: max(lease.asked + lease.lasts - System.monotonic_time(:millisecond), 0)
  defp await_exit(monitor), do: receive(do: ({:DOWN, ^monitor, _, _, reason} -> reason))
end
