defmodule Netsplit.Drill.Evaluation do
  @moduledoc "Runs a function that may fail or hang in a process of its own."

  alias Netsplit.Drill.Text

  @type t :: {pid, reference}
  @type result :: {:ok, term} | {:error, String.t()} | :timeout

  @max_extensions 4

  @doc "Runs the function in a new process, and kills that process on timeout."
  @spec run(function, timeout) :: result
  def run(function, timeout) do
    evaluation = start(function)
    evaluation |> await(timeout) |> kill_on_timeout(evaluation)
  end

  @doc """
  Like `run/2`, but if a node has loaded a module meanwhile, the timeout starts again, up to
  #{@max_extensions} times. Modules load on first use, which can take seconds on a busy machine.
  """
  @spec run_allowing_loads(function, timeout) :: result
  def run_allowing_loads(function, timeout) do
    modules = count_modules(timeout)
    {_, monitor} = evaluation = start(function)
    result = receive_while_loading(evaluation, timeout, modules, @max_extensions)
    Process.demonitor(monitor, [:flush])
    kill_on_timeout(result, evaluation)
  end

  @doc "Spawns a process that sends the function's result to the caller, then runs `afterwards`."
  @spec start(function, function) :: t
  def start(function, afterwards \\ fn -> :ok end) do
    caller = self()

    spawn_monitor(fn ->
      # Set the initial call, so that this process is not attributed to the user's module it runs.
      Process.put(:"$initial_call", {__MODULE__, :start, 2})
      send(caller, {self(), run_catching(function)})
      afterwards.()
    end)
  end

  @spec await(t, timeout) :: result
  def await({_, monitor} = evaluation, timeout) do
    receive_result(evaluation, timeout)
  after
    Process.demonitor(monitor, [:flush])
  end

  defp receive_result({pid, monitor}, timeout) do
    receive do
      {^pid, result} -> result
      {:DOWN, ^monitor, _, _, reason} -> {:error, Text.failure(:exit, reason, [])}
    after
      timeout -> :timeout
    end
  end

  defp receive_while_loading(evaluation, timeout, modules, extensions) do
    with :timeout <- receive_result(evaluation, timeout) do
      now = count_modules(timeout)
      loaded? = Enum.any?(now, fn {node, count} -> count > Map.get(modules, node, count) end)

      if loaded? and extensions > 0,
        do: receive_while_loading(evaluation, timeout, Map.merge(modules, now), extensions - 1),
        else: receive_result(evaluation, 0)
    end
  end

  defp count_modules(timeout) do
    nodes = [node() | Node.list()]
    answers = :erpc.multicall(nodes, :erlang, :loaded, [], timeout)
    for {node, {:ok, modules}} <- Enum.zip(nodes, answers), into: %{}, do: {node, length(modules)}
  end

  defp kill_on_timeout(result, {pid, _}) do
    if result == :timeout, do: Process.exit(pid, :kill)
    result
  end

  defp run_catching(function) do
    {:ok, function.()}
  catch
    kind, reason -> {:error, Text.failure(kind, reason, __STACKTRACE__)}
  end
end
