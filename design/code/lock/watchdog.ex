defmodule MyApp.Thing.Watchdog do
  @moduledoc """
  Kills work before its lock can expire, even if the work traps exits or a renewal hangs.

  A lease `:lasts` for some milliseconds from the monotonic time at which it was `:asked` for, so
  a slow reply does not extend it. Its optional `:renew` is called ten times in that period.
  `:ok` starts a new period, `:unknown` does not, and `:lost` or an exception kills the work.

  The linked processes that the work has started, such as tasks, are killed with it, and also when
  it raises, throws or exits. On Unix, what they run with `System.cmd/3` gets SIGTERM, but is not
  awaited. If something else kills the work, they get only its exit signal, and commands continue.
  """

  @type lease :: %{optional(:renew) => function, asked: integer, lasts: non_neg_integer}

  @doc """
  Runs the work in the caller, which is killed with it. The work is also killed when `owner` ends.
  An expired lease starts no work.
  """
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
    earlier = links(worker)
    watchdog = spawn(fn -> watch(lease, worker, owner, earlier) end)

    try do
      work.()
    catch
      kind, reason ->
        kill(descendants(worker, earlier))
        :erlang.raise(kind, reason, __STACKTRACE__)
    after
      # Once it is down, it cannot kill a caller that has moved on.
      kill([watchdog])
    end
  end

  defp watch(lease, worker, owner, earlier) do
    watchdog = self()
    Process.flag(:trap_exit, true)
    Enum.each([worker, owner], &Process.monitor/1)
    renewer = if lease[:renew], do: spawn_link(fn -> renew(lease, watchdog) end)
    await_loss(lease, worker, owner, renewer)
    started = descendants(worker, earlier)
    Process.exit(worker, :kill)
    kill(started)
    exit(:shutdown)
  end

  defp kill(victims) do
    {pids, commands} = Enum.split_with(victims, &is_pid/1)
    Enum.each(pids, &Process.unlink/1)
    Enum.each(pids, &Process.exit(&1, :kill))
    # A command outlives its port. It leads a process group, which includes its own children.
    groups = for {:os_pid, id} when is_integer(id) and id > 1 <- commands, do: id
    if match?({:unix, _}, :os.type()), do: Enum.each(groups, &:os.cmd(~c"kill -TERM -#{&1}"))
    Enum.each(pids, &await_exit(Process.monitor(&1)))
  end

  defp descendants(worker, except), do: descendants([worker], except, MapSet.new([worker]))
  defp descendants([], _except, _found), do: []

  defp descendants([pid | rest], except, found) do
    {ports, linked} = Enum.split_with(links(pid) -- except, &is_port/1)
    children = Enum.filter(linked, &(&1 not in found and started_by?(&1, pid, found)))
    commands = Enum.map(ports, &Port.info(&1, :os_pid))
    commands ++ children ++ descendants(children ++ rest, except, Enum.into(children, found))
  end

  # The parent of a supervised task is its supervisor, so its first caller identifies it.
  defp started_by?(child, pid, found) do
    info = Process.info(child, [:parent, :dictionary, :monitored_by])

    case {info[:parent], info[:dictionary][:"$callers"]} do
      {^pid, _callers} -> true
      {_parent, [^pid | _]} -> true
      # A supervised stream links its tasks to a helper process, which monitors them.
      {_parent, [caller | _]} -> caller in found and pid in info[:monitored_by]
      # A task has no callers until it begins, but the process that started it already monitors it.
      {parent, _none} -> task_supervisor?(parent) and pid in info[:monitored_by]
    end
  end

  defp task_supervisor?(pid) do
    is_pid(pid) and node(pid) == node() and
      match?({:supervisor, Task.Supervisor, _}, :proc_lib.translate_initial_call(pid))
  end

  defp links(pid) do
    {:links, links} = Process.info(pid, :links) || {:links, []}
    Enum.filter(links, &(node(&1) == node()))
  end

  defp await_loss(lease, worker, owner, renewer) do
    receive do
      {:renewed, asked} -> await_loss(%{lease | asked: asked}, worker, owner, renewer)
      {:DOWN, _monitor, :process, pid, _reason} when pid in [worker, owner] -> :ok
      {:EXIT, ^renewer, _reason} -> :ok
      _other -> await_loss(lease, worker, owner, renewer)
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
