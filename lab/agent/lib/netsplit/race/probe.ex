defmodule Netsplit.Race.Probe do
  @moduledoc """
  Tells whether the processes of the nodes have come to rest.

  A request travels twice through the probes of all nodes, behind whatever the application has sent.
  The nodes are still if every process waits and none has run between the two rounds.
  """

  alias Netsplit.Race.{Pause, Schedulers}

  @type look :: %{still?: boolean, statements: integer, waits: integer}

  @doc "Starts the probe of this node, which also owns the state of `Netsplit.Race.Pause`."
  @spec start() :: :ok
  def start do
    caller = self()

    spawn(fn ->
      Schedulers.use_one()
      Pause.init()
      Process.register(self(), __MODULE__)
      send(caller, {__MODULE__, :started})
      loop(MapSet.new())
    end)

    receive do
      {__MODULE__, :started} -> :ok
    end
  end

  @spec look([node]) :: look
  def look(nodes) do
    [first | route] = for node <- nodes ++ nodes, do: {__MODULE__, node}
    send(first, {:look, route, self()})

    # Each probe replies itself, so that no pause of its node is overtaken.
    {before, now} =
      nodes
      |> Kernel.++(nodes)
      |> Enum.map(&reply/1)
      |> Enum.split(length(nodes))

    %{
      still?: before == now and Enum.all?(now, & &1.waiting?),
      statements: now |> Enum.map(& &1.statements) |> Enum.sum(),
      waits: now |> Enum.map(& &1.waits) |> Enum.sum()
    }
  end

  defp reply(node) do
    receive do
      {__MODULE__, ^node, state} -> state
      {:nodedown, down} -> exit({:nodedown, down})
    end
  end

  @doc "Stops waiting for the processes that run all the time and work for no call."
  @spec ignore_busy([node]) :: :ok
  def ignore_busy(nodes), do: Enum.each(nodes, &send({__MODULE__, &1}, :ignore_busy))

  defp loop(ignored) do
    receive do
      {:look, route, caller} ->
        :erlang.yield()
        send(caller, {__MODULE__, node(), state(ignored, caller)})
        with [next | rest] <- route, do: send(next, {:look, rest, caller})
        loop(ignored)

      :ignore_busy ->
        loop(MapSet.union(ignored, busy()))
    end
  end

  defp state(ignored, caller) do
    key = {caller, reductions_of_others(caller)}
    alone? = :erlang.statistics(:total_active_tasks_all) == 1

    # Asking each process takes most of a step's time, and is needless if none has run since.
    {waiting?, reductions} =
      case Process.get(:last_scan) do
        {^key, ^ignored, {true, _} = last} when alone? -> last
        _ -> tap(scan(ignored, caller), &Process.put(:last_scan, {key, ignored, &1}))
      end

    %{
      waiting?: waiting?,
      reductions: reductions,
      statements: Pause.get_in_run(:statements, 0),
      waits: Pause.get_in_run(:waits, 0)
    }
  end

  # The total counts a process up to when it was last scheduled out, so this must follow the yield.
  # It may be off by one, which only costs a scan.
  defp reductions_of_others(caller) do
    own = reductions(self())
    {total, _} = :erlang.statistics(:reductions)
    total - own - reductions(caller)
  end

  defp reductions(pid) do
    case node(pid) == node() and Process.info(pid, :reductions) do
      {:reductions, count} -> count
      _ -> 0
    end
  end

  defp scan(ignored, caller) do
    for pid <- Process.list(),
        pid != self() and pid != caller,
        not MapSet.member?(ignored, pid) or Pause.get_in_run(pid) != nil,
        [status: status, reductions: count] <- [Process.info(pid, [:status, :reductions])],
        reduce: {true, 0} do
      {waiting?, sum} -> {waiting? and status == :waiting, sum + count}
    end
  end

  defp busy do
    candidates = for pid <- Process.list(), pid != self(), !Pause.get_in_run(pid), do: pid

    1..3
    |> Enum.reduce(candidates, fn _, pids ->
      before = Map.new(pids, &{&1, Process.info(&1, :reductions)})
      Process.sleep(10)
      Enum.filter(pids, &(Process.info(&1, :reductions) != before[&1]))
    end)
    |> MapSet.new()
  end
end
