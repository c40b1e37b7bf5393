defmodule Netsplit.Explore.Trial do
  @moduledoc "Makes one call on the throw-away node, and sees what it did to the application."

  alias Netsplit.Drill.{Calls, Evaluation, Places, Processes, Reports, State, Text}

  @type t :: %{
          outcome: :ok | {:refused | :raised | :crashed | :fenced, String.t()},
          value: term,
          changed: [term],
          spawned: non_neg_integer
        }

  @timeout 2_000
  # For the messages that follow a call.
  @pause 8
  @largest_table 1_000

  @spec run(String.t(), keyword) :: t
  def run(text, binding) do
    {before, crashes} = {snapshot(), Reports.crashes()}
    result = Evaluation.run(fn -> elem(Code.eval_string(text, binding), 0) end, @timeout)
    # Asking a server waits for its mailbox.
    snapshot()
    Process.sleep(@pause)
    now = snapshot()

    %{
      outcome: outcome(result, with(^crashes <- Reports.crashes(), do: nil)),
      value: with({:ok, value} <- result, do: Calls.unwrap(value)),
      changed: changes(before, now),
      spawned: length(now.processes -- before.processes)
    }
  end

  @doc "What changes in this time without a call."
  @spec idle(timeout) :: [term]
  def idle(ms) do
    before = snapshot()
    Process.sleep(ms)
    changes(before, snapshot())
  end

  defp outcome(_result, {_count, crash}),
    do: {:crashed, "with made-up arguments it crashes #{crash}"}

  defp outcome(:timeout, nil),
    do: {:crashed, "it does not return within #{div(@timeout, 1_000)} s"}

  defp outcome({:error, why}, nil), do: {:raised, "it fails with #{why}"}

  defp outcome({:ok, value}, nil) do
    tag = if is_tuple(value) and value != {}, do: elem(value, 0), else: value

    cond do
      failure = Calls.remote_failure(value) ->
        {:raised, "it fails with #{failure}"}

      tag in [:error, :badrpc, :aborted, :ignore] ->
        {:refused, "it returns #{Text.shorten(Text.value(value))}"}

      true ->
        :ok
    end
  end

  defp changes(before, now) do
    for {{owner, what}, fields} <- now.states,
        earlier = before.states[{owner, what}],
        %{field: field} <- (fields -- earlier) ++ (earlier -- fields),
        uniq: true,
        do: {what, field}
  end

  defp snapshot do
    {processes, modules} = Processes.list(Process.get(__MODULE__, %{}))
    Process.put(__MODULE__, modules)
    own = for {pid, module} <- processes, Places.own?(module), into: %{}, do: {pid, module}
    servers = for {pid, fields} <- State.of(Map.keys(own)), do: {{pid, own[pid]}, fields}

    tables =
      for table <- :ets.all(),
          is_map_key(own, :ets.info(table, :owner)),
          do: {{table, :ets.info(table, :name)}, [%{field: "", digest: rows(table)}]}

    %{
      processes: Enum.filter(Map.keys(own), &Processes.behaviour/1),
      states: Map.new(servers ++ tables)
    }
  end

  defp rows(table) do
    with size when size <= @largest_table <- :ets.info(table, :size),
         do: :erlang.phash2(:ets.tab2list(table))
  rescue
    ArgumentError -> :ets.info(table, :size)
  end
end
