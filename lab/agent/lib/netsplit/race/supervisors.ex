defmodule Netsplit.Race.Supervisors do
  @moduledoc """
  Keeps the crashes of one schedule from counting against the restart intensity in the next.

  Schedules follow each other within milliseconds, so a child that crashes once per schedule would
  otherwise exceed the default limit of three restarts during the fourth.
  """

  alias Netsplit.Race.Pause

  # A supervisor that is starting or stopping a child does not reply.
  @replace_state_timeout_ms 100

  @doc "Makes each local supervisor's past restarts too old to count towards its restart limit."
  @spec expire_restarts() :: :ok
  def expire_restarts do
    seen = Pause.get(:reductions, %{})
    pids = Process.list()

    # A supervisor that has not run since the last time has restarted nothing.
    for pid <- pids, Process.info(pid, :reductions) != seen[pid], supervisor?(pid) do
      try do
        :sys.replace_state(pid, &expire/1, @replace_state_timeout_ms)
      catch
        :exit, _ -> :ok
      end
    end

    Pause.put(:reductions, Map.new(pids, &{&1, Process.info(&1, :reductions)}))
    :ok
  end

  defp supervisor?(pid), do: match?({:supervisor, _, _}, :proc_lib.translate_initial_call(pid))

  defp expire(%DynamicSupervisor{} = state), do: %{state | restarts: []}

  # Backdates the restarts in the `:supervisor` state record. The list must keep its length,
  # because OTP 28 also stores a count.
  defp expire(state)
       when elem(state, 0) == :state and is_integer(elem(state, 6)) and is_list(elem(state, 7)),
       do: put_elem(state, 7, Enum.map(elem(state, 7), &(&1 - elem(state, 6) - 1)))

  defp expire(state), do: state
end
