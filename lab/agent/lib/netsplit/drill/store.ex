defmodule Netsplit.Drill.Store do
  @moduledoc "Runs a drill's `put` and `get`, and says what each call is known to have done."

  alias Netsplit.Drill.{Evaluation, Program, Text}
  alias Netsplit.Result

  @doc "A request with a `:value` is a `put`."
  @spec call(map) :: map
  def call(%{timeoutMs: timeout} = request) do
    case Evaluation.run(fn -> run(request) end, timeout) do
      {:ok, outcome} -> outcome
      {:error, why} -> %{failure: Text.shorten(why)}
      :timeout -> %{failure: "no answer within #{timeout} ms"}
    end
  end

  defp run(%{key: key, value: value}), do: put_outcome(Program.fetch_closure!(:put).(key, value))
  defp run(%{key: key}), do: get_outcome(Program.fetch_closure!(:get).(key))

  @doc "An answer such as `:not_leader` is no acknowledgement: a correct read would look stale."
  @spec put_outcome(term) :: map
  def put_outcome(answer),
    do: if(acknowledged?(answer), do: %{answer: text(answer)}, else: failure(answer))

  defp acknowledged?(:abcast), do: true
  defp acknowledged?({:ok, reply, _ra_leader}), do: acknowledged?({:ok, reply})
  defp acknowledged?(answer), do: Result.classify(answer).kind in [:ok, :value]

  @spec get_outcome(term) :: map
  def get_outcome(answer) do
    case Result.unwrap(answer) do
      nil -> %{}
      value when is_integer(value) -> %{value: value}
      other -> Map.merge(failure(answer), read_failure(Result.classify(other)))
    end
  end

  defp read_failure(%{cause: :missing}), do: %{invalid: false, isMissing: true}
  defp read_failure(class), do: %{invalid: not failed?(class)}

  defp failed?(class), do: class.kind == :error or class[:cause] in [:undelivered, :unavailable]
  defp failure(answer), do: %{failure: text(answer)}
  defp text(answer), do: Text.shorten(Text.value(answer))
end
