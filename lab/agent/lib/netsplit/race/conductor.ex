defmodule Netsplit.Race.Conductor do
  @moduledoc """
  Runs one schedule: releases one paused process at a time, and waits for the nodes to settle.

  It follows the prefix that the CLI chose. After that the same process goes on, then another of the
  same call, then the other call. Each step lists the processes that could have run instead.

  With `crash_after`, call `a` is killed after that many steps, unless it has returned. With
  `late_commits`, a commit waits until no other process can run.
  """

  alias Netsplit.Control
  alias Netsplit.Race.{Pause, Probe, Program, SessionLocks, Statement, Transactions}

  # How long the nodes may fail to settle before another process is released all the same.
  @patience 2_000
  # How long to wait for a process that should pause next, but waits for something out of sight.
  @lateness 1_000
  # A process that repeats one operation this often is waiting for another.
  @spins 3
  # A process that still polls this often after its call has returned is a background job.
  @polls 10
  @start %{store: :none, effect: :read, label: "start", target: nil, stack: []}

  @spec run(map) :: map
  def run(%{nodes: names, calls: calls} = options) do
    nodes = Enum.map(names, &String.to_atom/1)
    Process.register(self(), __MODULE__)
    for node <- tl(nodes), do: Node.monitor(node, true)

    state =
      Map.merge(options, %{
        nodes: nodes,
        paused: %{},
        actors: %{},
        roots: %{},
        answers: %{},
        repeats: %{},
        turns: %{},
        steps: [],
        count: 0,
        last: nil,
        followed: true,
        locked?: false,
        died?: false,
        returned_at: now(),
        moved_at: now()
      })

    # The setup may have left work behind, such as casts.
    {_, state} = settle(state)
    for node <- nodes, do: :erpc.call(node, Pause, :put_in_run, [:conductor, self()])
    if options.retry, do: :erpc.multicall(nodes, Pause, :put_in_run, [:retry, calls])
    {ending, state} = calls |> Enum.reduce(%{state | moved_at: now()}, &add_call/2) |> loop()
    for node <- nodes, do: :erpc.call(node, Pause, :put_in_run, [:conductor, nil])
    Process.unregister(__MODULE__)

    %{
      ending: ending,
      steps: Enum.reverse(state.steps),
      answers: state.answers,
      died: state.died?,
      left_locks: left_locks(state),
      jobs: if(options.serial, do: jobs(state), else: %{}),
      followed: state.followed and state.prefix == []
    }
  end

  @doc "The reply of the CLI to the event `race_lock_waits`."
  @spec lock_waits(%{count: non_neg_integer}) :: nil
  def lock_waits(%{count: count}) do
    if conductor = Process.whereis(__MODULE__), do: send(conductor, {:lock_waits, count})
    nil
  end

  defp left_locks(%{steps: steps, nodes: nodes}) do
    for true <- [Enum.any?(steps, &advisory?/1)],
        node <- nodes,
        %{side: side} = lock when side in [:a, :b] <- :erpc.call(node, SessionLocks, :left, []),
        do: lock
  end

  defp advisory?(step), do: String.ends_with?(step.label, "advisory lock")

  # No process owns a connection that is back in its pool, so waiting longer cannot help.
  defp waits_for_left_lock?(state),
    do: state.locked? and not all_returned?(state) and left_locks(state) != []

  # A subscriber that polls keeps taking steps, so its time counts from the end of the call.
  defp lingered?(%{late_commits: true} = state), do: now() - state.returned_at >= state.linger
  defp lingered?(state), do: now() - state.moved_at >= state.linger

  defp jobs(state) do
    for {pid, side} <- state.roots,
        job = :erpc.call(node(pid), Pause, :get_in_run, [{:job, side}]),
        into: %{},
        do: {side, job}
  end

  defp add_call(name, state) do
    side = String.to_existing_atom(name)
    node = if side == :a, do: hd(state.nodes), else: List.last(state.nodes)
    pid = Program.spawn_call(node, side)
    Process.monitor(pid)
    entry = %{pid: pid, actor: name, side: side, process: nil, state: :ready, step: @start}

    %{
      state
      | paused: Map.put(state.paused, pid, entry),
        roots: Map.put(state.roots, pid, side)
    }
  end

  defp loop(state) do
    {settled?, state} = state |> settle() |> retry_locks()
    ready = ready(state)
    allowed = Enum.reject(ready, &withheld?(&1, state, settled?, ready))
    wanted = Enum.find(allowed, &(&1.actor == List.first(state.prefix)))
    waited = now() - state.moved_at

    cond do
      allowed != [] and dies?(state) -> state |> crash() |> loop()
      allowed != [] and state.count >= state.max_steps -> {:too_many_steps, state}
      wanted -> state |> release(wanted, ready) |> loop()
      state.prefix != [] and waited < @lateness -> state |> await(5) |> loop()
      state.prefix != [] -> loop(%{state | prefix: [], followed: false})
      allowed != [] and waited < @lateness and out_of_sight?(state) -> state |> await(5) |> loop()
      allowed != [] -> state |> release(hd(allowed), ready) |> loop()
      settled? and finished?(state) and lingered?(state) -> {:returned, state}
      waits_for_left_lock?(state) -> {:timeout, state}
      waited > state.timeout -> {if(all_returned?(state), do: :returned, else: :timeout), state}
      true -> state |> await(10) |> loop()
    end
  end

  defp dies?(state), do: state.count == state.crash_after and not is_map_key(state.answers, :a)

  # The call's tasks die with it, and by their links whatever else it started. Servers go on.
  defp crash(state) do
    root = for {pid, :a} <- state.roots, do: pid
    tasks = for {pid, %{process: "Task"}} <- state.paused, node(pid) == node(), do: pid
    Enum.each(root ++ tasks, &Transactions.abandon/1)
    Enum.each(root ++ tasks, &Process.exit(&1, :kill))
    await_deaths(%{state | died?: true, moved_at: now()}, tasks)
  end

  defp await_deaths(state, tasks) do
    if is_map_key(state.answers, :a) and not Enum.any?(tasks, &is_map_key(state.paused, &1)),
      do: state,
      else: state |> await(:infinity) |> await_deaths(tasks)
  end

  defp all_returned?(state), do: map_size(state.answers) == map_size(state.roots)

  defp finished?(state),
    do: all_returned?(state) and Enum.all?(Map.values(state.paused), &(&1.state == :ready))

  # A call that waits for a socket looks settled. The other call can only hold it up through a
  # lock, a request or a paused server.
  defp out_of_sight?(%{last: %{side: side, step: step}, locked?: false} = state)
       when step.store == :sql or step.effect in [:read, :write] do
    not is_map_key(state.answers, side) and
      Enum.all?(Map.values(state.paused), &(&1.side != side and &1.process in [nil, "Task"]))
  end

  defp out_of_sight?(_state), do: false

  # In a serial order the second call starts when all work of the first is done.
  defp withheld?(%{step: @start}, %{serial: true, last: %{side: first}} = state, settled?, ready) do
    not (settled? and is_map_key(state.answers, first) and match?([_], ready))
  end

  defp withheld?(_entry, _state, _settled?, _ready), do: false

  defp ready(%{last: last} = state) do
    state.paused
    |> Map.values()
    |> Enum.filter(&(&1.state == :ready and not background?(&1, state)))
    |> Enum.sort_by(fn entry ->
      delayed? = state.late_commits and entry.step.label == "COMMIT"

      if repeats(entry, state) >= @spins,
        do: {1, Map.get(state.turns, entry.actor), entry.actor},
        else: {0, {delayed?, entry.pid != last[:pid], entry.side != last[:side]}, entry.actor}
    end)
  end

  defp background?(entry, state) do
    entry.step.store == :time and is_map_key(state.answers, entry.side) and
      repeats(entry, state) >= @polls
  end

  defp repeats(entry, state), do: Map.get(state.repeats, {entry.pid, entry.step}, 0)

  defp release(state, entry, ready) do
    send(entry.pid, :netsplit_go)

    step =
      entry.step
      |> Map.delete(:arguments)
      |> Map.merge(Map.take(entry, [:actor, :side, :process]))
      |> Map.put(:node, Enum.find_index(state.nodes, &(&1 == node(entry.pid))))
      |> Map.put(:alternatives, for(other <- ready, other != entry, do: other.actor))

    %{
      state
      | paused: Map.delete(state.paused, entry.pid),
        prefix: Enum.drop(state.prefix, 1),
        repeats: Map.update(state.repeats, {entry.pid, entry.step}, 1, &(&1 + 1)),
        turns: Map.put(state.turns, entry.actor, state.count),
        steps: [step | state.steps],
        count: state.count + 1,
        last: entry,
        moved_at: now()
    }
    |> await_next(entry)
  end

  # A call or a Task nearly always pauses again or ends, and probing until then only slows it down.
  defp await_next(state, %{process: name}) when name in [nil, "Task"], do: await(state, 5)
  defp await_next(state, _helper), do: state

  # As with a database lock, getting a `:global` lock after waiting for it is no step of its own.
  defp retry_locks({_settled?, state} = result) do
    blocked = for {_, %{state: :blocked} = entry} <- state.paused, do: entry

    blocked
    |> Enum.sort_by(& &1.actor)
    |> Enum.reduce(result, fn %{pid: pid}, {_, state} ->
      send(pid, :netsplit_go)
      settle(%{state | paused: Map.delete(state.paused, pid)})
    end)
  end

  # Settled: no process runs, and each statement that is under way waits for a lock.
  defp settle(state), do: settle(%{state | locked?: false}, now(), 0)

  defp settle(state, since, quiet) do
    look = Probe.look(state.nodes)
    idle? = look.still? and look.waits == 0

    cond do
      next = event(state, 0) ->
        settle(next, since, 0)

      idle? and look.statements == 0 ->
        {true, state}

      idle? and rem(quiet, 3) == 2 and locked?(state, look) ->
        if next = event(state, 0),
          do: settle(next, since, 0),
          else: {true, %{state | locked?: true}}

      now() - since > @patience ->
        unless look.still?, do: Probe.ignore_busy(state.nodes)
        {false, state}

      look.still? ->
        state |> await(1) |> settle(since, quiet + 1)

      true ->
        settle(state, since, quiet)
    end
  end

  defp locked?(state, look) do
    Control.emit(:race_lock_waits, nil)

    receive do
      {:lock_waits, count} -> count >= look.statements and Probe.look(state.nodes) == look
    end
  end

  defp await(state, timeout), do: event(state, timeout) || state

  defp event(state, timeout) do
    receive do
      {:paused, pid, side, process, waiting, step} ->
        {actor, state} = actor(state, pid, side, process)

        entry = %{
          pid: pid,
          actor: actor,
          side: side,
          process: process,
          state: waiting,
          step: step
        }

        unless is_map_key(state.roots, pid), do: Process.monitor(pid)
        %{state | paused: Map.put(state.paused, pid, entry)}

      {:changed, pid, side, process, tables} ->
        {actor, state} = actor(state, pid, side, process)
        {later, own} = Enum.split_while(state.steps, &(&1.actor != actor))
        changed = &Map.put(Statement.changed(&1, tables), :changed, tables)
        %{state | steps: later ++ List.update_at(own, 0, changed)}

      {:returned, side, answer} ->
        answers = Map.put(state.answers, side, answer)
        %{state | answers: answers, moved_at: now(), returned_at: now()}

      {:DOWN, _, :process, pid, reason} ->
        exited(%{state | paused: Map.delete(state.paused, pid)}, state.roots[pid], reason)

      {:nodedown, node} ->
        exit({:nodedown, node})
    after
      timeout -> nil
    end
  end

  defp exited(state, nil, _reason), do: state

  defp exited(state, side, reason),
    do: %{
      state
      | answers:
          Map.put_new_lazy(state.answers, side, fn -> Program.raised(:exit, reason, []) end)
    }

  # The name of a process must be the same in every schedule, so it cannot be its pid.
  defp actor(state, pid, side, _process) when is_map_key(state.roots, pid), do: {"#{side}", state}

  defp actor(state, pid, side, process) do
    kind = "#{side}/#{node(pid)}/#{process}"
    known = Map.get(state.actors, kind, [])
    known = if pid in known, do: known, else: known ++ [pid]
    {"#{kind}/#{Enum.find_index(known, &(&1 == pid))}", put_in(state.actors[kind], known)}
  end

  defp now, do: System.monotonic_time(:millisecond)
end
