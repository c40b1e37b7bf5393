defmodule Netsplit.Drill.Calls do
  @moduledoc "Makes the `start`, `change`, `read` and `remove` calls of a drill, each in a process of its own."

  alias Netsplit.Drill.{Evaluation, Places, Program, State, Text}

  # Longer than the default `GenServer.call` timeout, so that the application's timeout fires
  # first.
  @call_timeout_ms 6_000

  @doc "Runs the calls concurrently and returns their outcomes."
  @spec run_all([map]) :: [map]
  def run_all(calls) do
    calls
    |> Task.async_stream(&run_with_timeout/1,
      timeout: :infinity,
      max_concurrency: length(calls) + 1
    )
    |> Enum.flat_map(&elem(&1, 1))
  end

  @doc """
  Extracts the drill's `started` variable from a `start` call's result, such as `{:ok, value}`.
  """
  @spec unwrap_start_result(term) :: term
  def unwrap_start_result(result)
      when tuple_size(result) > 1 and (elem(result, 0) == :ok or is_pid(elem(result, 0))) do
    [_ | values] = Tuple.to_list(result)
    Enum.find(values, hd(values), &(not is_pid(&1) and not is_atom(&1)))
  end

  def unwrap_start_result(result), do: result

  @doc """
  Finds and formats a remote exception inside a value, or returns nil. `:rpc` and
  `:erpc.multicall` return such exceptions instead of raising them.
  """
  @spec remote_failure(term) :: String.t() | nil
  def remote_failure({:badrpc, {:EXIT, reason}}), do: Text.exit_reason(reason)

  def remote_failure({:exception, reason, [{_, _, _, _} | _] = stack}),
    do: Text.failure(:error, reason, stack)

  def remote_failure(tuple) when is_tuple(tuple), do: remote_failure(Tuple.to_list(tuple))
  def remote_failure(map) when is_map(map), do: remote_failure(Map.values(map))
  def remote_failure([head | tail]), do: remote_failure(head) || remote_failure(tail)
  def remote_failure(_value), do: nil

  defp run_with_timeout(%{call: index, key: key} = call) do
    case Evaluation.run(fn -> run_call(call) end, @call_timeout_ms) do
      {:ok, outcome} ->
        [Map.merge(outcome, %{call: index, key: key})]

      {:error, why} ->
        [%{call: index, key: key, error: why, class: %{kind: :raised}}]

      :timeout ->
        error = "no answer within #{div(@call_timeout_ms, 1_000)} s"
        [%{call: index, key: key, error: error, class: %{kind: :unanswered}}]
    end
  end

  defp run_call(%{call: index, key: key, i: i, started: started, keeps: keeps?}) do
    value =
      Program.fetch_closure!({:call, index}).(
        key,
        i,
        started && :erlang.binary_to_term(Base.decode64!(started))
      )

    cond do
      failure = remote_failure(value) ->
        %{error: failure, class: %{kind: :raised}}

      keeps? ->
        %{started: encode_started(unwrap_start_result(value))}

      claims_leadership?(unwrap_start_result(value)) ->
        %{answer: State.digest(value), isTrue: true}

      true ->
        %{answer: State.digest(value)}
    end
  catch
    kind, reason ->
      error = remote_failure(reason) || Text.failure(kind, reason, __STACKTRACE__)
      outcome = %{error: error, class: %{kind: :raised}}
      Places.put_location(outcome, Places.user_frame_location(__STACKTRACE__))
  end

  # Covers the usual results of `leader?()`, `leader()` and `role()` on the leader.
  defp claims_leadership?(value), do: value in [true, node(), :leader, :primary, :master]

  defp encode_started(value),
    do: %{
      term: Base.encode64(:erlang.term_to_binary(value)),
      isPid: is_pid(value),
      isMap: is_map(value)
    }
end
