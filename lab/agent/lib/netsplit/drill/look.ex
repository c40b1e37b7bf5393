defmodule Netsplit.Drill.Look do
  @moduledoc """
  Polls this node's state, and reports the exit of each holder (a process with a cluster-wide
  name).

  Each query that may block runs in its own process. If it times out it is listed in `unread`, and
  is not repeated while it still runs, so it delays only one look.
  """

  use GenServer

  alias Netsplit.Drill.{Evaluation, Libraries, Ownership, Places, Processes, Program, State, Text}

  @query_wait_ms 1_000
  @long_query_wait_ms 3_000
  # An unanswered query is killed after this long. Exceeds the default `GenServer.call/2` timeout.
  @kill_after_ms 6_000
  @max_states_per_module 16

  @doc """
  Starts the server. With `states?`, each look also reads the state of the user's name holders.
  """
  @spec start(boolean) :: GenServer.on_start()
  def start(states?), do: GenServer.start(__MODULE__, states?, name: __MODULE__)

  @spec take(boolean) :: map
  def take(patient?), do: GenServer.call(__MODULE__, {:take, patient?}, :infinity)

  @impl true
  def init(states?),
    do: {:ok, %{states?: states?, modules: %{}, holders: %{}, late: [], remote: %{}}}

  @impl true
  def handle_call({:take, patient?}, _from, state) do
    wait = if patient?, do: @long_query_wait_ms, else: @query_wait_ms
    {processes, modules} = Processes.list(state.modules)

    {answers, late} =
      run_queries(
        Libraries.blocking_queries(processes) ++ Program.invariant_queries(),
        state.late,
        wait
      )

    facts = answers ++ Libraries.read(processes)

    new =
      for {:name, registry, name, pid} when is_pid(pid) and node(pid) == node() <- facts,
          not is_map_key(state.holders, pid),
          into: %{},
          do: {pid, {registry, name}}

    Enum.each(Map.keys(new), &Process.monitor/1)
    # List the processes again, or a name holder that started meanwhile would appear dead.
    {processes, modules} = Processes.list(modules)
    holders = Map.merge(state.holders, holder_ownership(new, processes))

    names =
      for {:name, registry, name, holder} <- facts do
        %{
          registry: registry,
          name: name,
          pid: if(is_pid(holder), do: Text.pid(holder), else: holder)
        }
      end

    views =
      for {:view, kind, name, members} <- facts,
          do: %{kind: kind, name: name, members: Enum.sort(members)}

    described = Processes.describe(processes, holders, &cached_remote_pid(&1, state.remote))

    look = %{
      peers: Node.list() |> Enum.map(&Text.node_label/1) |> Enum.sort(),
      names: Enum.sort_by(names, &{&1.registry, &1.name, &1.pid}),
      views: Enum.sort_by(views, &{&1.kind, &1.name}),
      processes: if(state.states?, do: with_states(described, facts, modules), else: described),
      broken: Enum.sort(for {:broken, name} <- facts, do: name),
      unread: Enum.sort(for {:unread, text} <- facts, uniq: true, do: text)
    }

    tooling = Enum.sort(for {:tooling, name} <- facts, do: name)
    look = if tooling == [], do: look, else: Map.put(look, :tooling, tooling)

    {:reply, look, %{state | modules: modules, holders: holders, late: late}}
  end

  @impl true
  def handle_info({:DOWN, _, :process, pid, reason}, state) do
    # `:noproc` means that the process was already dead when it was monitored.
    if is_map_key(state.holders, pid) and reason != :noproc do
      report = %{
        kind: "holder-down",
        pid: Text.pid(pid),
        reason: Text.exit_reason(reason)
      }

      Netsplit.Control.emit(:drill_report, report)
    end

    {:noreply, %{state | holders: Map.delete(state.holders, pid)}}
  end

  def handle_info({:whereis, name, from}, state) do
    send_to_agent(from, {:is, {name, node()}, Process.whereis(name)})
    {:noreply, state}
  end

  def handle_info({:is, name, pid}, state), do: {:noreply, put_in(state.remote[name], pid)}
  def handle_info(_late_answer, state), do: {:noreply, state}

  defp with_states(described, facts, modules) do
    holders =
      for {:name, registry, _name, pid} when is_pid(pid) and registry not in [:oban, :ra] <-
            Enum.sort(facts),
          process = described[Text.pid(pid)],
          do:
            {pid,
             Map.put(
               process,
               :failsOver,
               registry == :swarm or Ownership.under_horde?(pid, modules)
             )}

    states =
      for({_, process} = holder <- holders, process[:place] || process[:own], do: holder)
      |> Enum.group_by(&elem(&1, 1).module, &elem(&1, 0))
      |> Enum.flat_map(&Enum.take(elem(&1, 1), @max_states_per_module))
      |> State.read_states()

    for {pid, process} <- holders, into: described do
      {Text.pid(pid), if(states[pid], do: Map.put(process, :state, states[pid]), else: process)}
    end
  end

  # Maps each name holder to whether it runs a library's module but was named or started by the
  # user. Oban and Ra leaders never count, since they are elected.
  defp holder_ownership(holders, _processes) when holders == %{}, do: %{}

  defp holder_ownership(holders, processes) do
    modules = Map.new(processes)

    Map.new(holders, fn {pid, {registry, name}} ->
      library? = registry not in [:oban, :ra] and not Places.user_module?(modules[pid])
      {pid, library? and Ownership.user_owned?(pid, name, modules)}
    end)
  end

  # Returns the last known pid of a remote name, and requests an update for the next look.
  defp cached_remote_pid({name, node}, remote) do
    send_to_agent(node, {:whereis, name, node()})
    remote[{name, node}]
  end

  defp send_to_agent(node, message),
    do: Process.send({__MODULE__, node}, message, [:noconnect, :nosuspend])

  defp run_queries(questions, late, wait) do
    late = Enum.filter(late, fn {_, pid} -> Process.alive?(pid) end)
    deadline = System.monotonic_time(:millisecond) + wait

    running =
      for {what, question} <- questions,
          not List.keymember?(late, what, 0),
          do: {what, Evaluation.start(question)}

    results =
      for {what, task} <- running,
          do:
            {what, task,
             Evaluation.await(task, max(deadline - System.monotonic_time(:millisecond), 0))}

    slow = for {what, {pid, _}, :timeout} <- results, do: {what, pid}
    for {_, pid} <- slow, do: :timer.kill_after(@kill_after_ms - wait, pid)

    answers =
      Enum.flat_map(results, fn
        {_, _, {:ok, facts}} -> facts
        {what, _, {:error, why}} -> [{:unread, "#{what}: #{why}"}]
        {_, _, :timeout} -> []
      end)

    late = slow ++ late
    {answers ++ for({what, _} <- late, do: {:unread, "#{what}: no answer"}), late}
  end
end
