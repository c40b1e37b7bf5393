defmodule Netsplit.Explore.Trial do
  @moduledoc "Makes one call on a throw-away node, and observes its effect on all nodes."

  alias Netsplit.Drill.{Calls, Evaluation, Text}
  alias Netsplit.Explore.Snapshot

  @type t :: %{
          outcome: :ok | {:refused | :raised | :crashed | :fenced, String.t()},
          value: term,
          changed: [term],
          spawned: non_neg_integer,
          ended: non_neg_integer,
          shrank?: boolean,
          ms: non_neg_integer
        }

  @call_timeout_ms 2_000
  # Time for the messages that a call triggers to be handled.
  @settle_ms 8
  # Maximum time for a registry to replicate a new name to the other node.
  @registry_sync_ms 2_000

  @spec run(String.t(), keyword, node) :: t
  def run(text, binding, node) do
    began = System.monotonic_time(:millisecond)
    before = Snapshot.take()
    call = fn -> evaluate(text, binding, node) end
    result = Evaluation.run_allowing_loads(call, @call_timeout_ms)
    # This snapshot is a barrier: reading a server's state waits for its queued messages.
    Snapshot.take()
    Process.sleep(@settle_ms)
    now = Snapshot.take()
    ended = System.monotonic_time(:millisecond)
    await_registry_sync(now, ended + @registry_sync_ms)

    %{
      outcome: outcome(result, describe_crash(now.crashes -- before.crashes, node)),
      value: with({:ok, value} <- result, do: Calls.unwrap_start_result(value)),
      changed: changed_fields(before, now),
      spawned: length(now.processes -- before.processes),
      ended: length(before.processes -- now.processes),
      shrank?: shrank?(before.sizes, now.sizes),
      ms: ended - began
    }
  end

  @doc "Returns the state fields that change within `ms` when no call is made."
  @spec idle_changes(timeout) :: [term]
  def idle_changes(ms) do
    before = Snapshot.take()
    Process.sleep(ms)
    changed_fields(before, Snapshot.take())
  end

  defp evaluate(text, binding, node) when node == node(),
    do: elem(Code.eval_string(text, binding), 0)

  defp evaluate(text, binding, node),
    do: elem(:erpc.call(node, Code, :eval_string, [text, binding]), 0)

  # Waits until all nodes see the same names. After one timeout it never waits again.
  defp await_registry_sync(%{names: names}, deadline) do
    cond do
      length(Enum.uniq(names)) == 1 or Process.get(:registries_differ) == true ->
        :ok

      System.monotonic_time(:millisecond) > deadline ->
        Process.put(:registries_differ, true)

      true ->
        Process.sleep(40)
        await_registry_sync(Snapshot.take(), deadline)
    end
  end

  defp describe_crash([], _caller), do: nil
  defp describe_crash([{caller, {_count, module}} | _], caller), do: module
  defp describe_crash([{_peer, {_count, module}} | _], _caller), do: "#{module} on another node"

  # Compares the total size, so that data moved between servers does not count as removed.
  defp shrank?(before, now),
    do: Enum.sum(for {owner, size} <- now, earlier = before[owner], do: size - earlier) < 0

  defp outcome(_result, crash) when crash != nil,
    do: {:crashed, "with made-up arguments it crashes #{crash}"}

  defp outcome(:timeout, nil),
    do: {:crashed, "it does not return within #{div(@call_timeout_ms, 1_000)} s"}

  defp outcome({:error, why}, nil), do: {:raised, "it fails with #{why}"}

  defp outcome({:ok, value}, nil) do
    cond do
      failure = Calls.remote_failure(value) ->
        {:raised, "it fails with #{failure}"}

      Netsplit.Result.rejects_arguments?(value) ->
        {:refused, "it returns #{Text.shorten(Text.value(value))}"}

      true ->
        :ok
    end
  end

  defp changed_fields(before, now) do
    for {{owner, what}, fields} <- now.states,
        earlier = before.states[{owner, what}],
        %{field: field} <- (fields -- earlier) ++ (earlier -- fields),
        uniq: true,
        do: {what, field}
  end
end
