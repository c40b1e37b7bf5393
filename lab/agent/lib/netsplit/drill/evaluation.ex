defmodule Netsplit.Drill.Evaluation do
  @moduledoc "Runs a function that may fail or hang in a process of its own."

  alias Netsplit.Drill.Text

  @type t :: {pid, reference}
  @type result :: {:ok, term} | {:error, String.t()} | :timeout

  @doc "Runs the function in a new process, and kills that process on timeout."
  @spec run(function, timeout) :: result
  def run(function, timeout) do
    {pid, _} = evaluation = start(function)

    with :timeout <- await(evaluation, timeout) do
      Process.exit(pid, :kill)
      :timeout
    end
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
  def await({pid, monitor}, timeout) do
    receive do
      {^pid, result} -> result
      {:DOWN, ^monitor, _, _, reason} -> {:error, Text.failure(:exit, reason, [])}
    after
      timeout -> :timeout
    end
  after
    Process.demonitor(monitor, [:flush])
  end

  defp run_catching(function) do
    {:ok, function.()}
  catch
    kind, reason -> {:error, Text.failure(kind, reason, __STACKTRACE__)}
  end
end
