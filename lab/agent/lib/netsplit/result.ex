defmodule Netsplit.Result do
  @moduledoc """
  Classifies what a call of the user's code returned, by Elixir's conventions. The class travels
  with the result, as `ResultClass` of `lab/history/result.ts`, which describes its fields.
  """

  alias Netsplit.Actions.Results

  @type kind :: :ok | :error | :no | :nothing | :tag | :value | :raised | :unanswered
  @type cause :: :undelivered | :unavailable | :missing | :invalid | :postponed
  @type class :: %{required(:kind) => kind, optional(:cause) => cause, optional(:wrapped) => true}

  @error_tags [:error, :aborted, :badrpc, :timeout]
  @undelivered ~w(badrpc nodedown noconnection noproc node_not_running)
  @unavailable ~w(unavailable unreachable quorum majority minority partition timeout node_down
                  disconnected degraded replica no_leader not_leader read_only)
  # Outside an error, these name an outage only if negated: `:no_quorum`, but not `:replicated`.
  @neutral ~w(quorum majority replica)
  @negations ~w(no not non without lost loss missing insufficient few below under failed failure
                down needs required waiting unmet noquorum nomajority)
  @reason_depth 8

  @spec classify(term) :: class
  def classify(true), do: %{kind: :ok}
  def classify(false), do: %{kind: :no}
  def classify(nil), do: %{kind: :nothing}
  def classify(%{__struct__: Ash.BulkResult} = bulk), do: classify(plain(bulk))

  # Any function may return `{:ok, data}`, so `{:ok, nil}` and `{:ok, :busy}` are successes.
  # `{:atomic, _}` says only that Mnesia committed.
  def classify({:ok, inner}), do: classify_wrapped(inner, [:error, :no])
  def classify({:atomic, inner}), do: classify_wrapped(inner, [:error, :no, :nothing, :tag])

  def classify(result) do
    case tag(result) do
      nil -> %{kind: :value}
      :ok -> %{kind: :ok}
      tag when tag in @error_tags -> with_cause(:error, result)
      _other -> with_cause(:tag, result)
    end
  end

  @doc "Whether the result is an error, also as the result of a transaction."
  @spec error?(term) :: boolean
  def error?(result), do: classify(result).kind == :error

  @doc "An error, or `false`. For a call with an effect, which may well return `nil` when done."
  @spec declined?(term) :: boolean
  def declined?(result), do: result == false or error?(result)

  @doc """
  An error, `false`, `nil`, or a tag such as `:no_quorum`. For a write or an invariant, which must
  confirm something.
  """
  @spec unconfirmed?(term) :: boolean
  def unconfirmed?(result), do: result == nil or declined?(result) or outage_tag?(result)

  @doc "An error, or the `:ignore` of a start. For `--explore`, which keeps reads that are falsy."
  @spec rejects_arguments?(term) :: boolean
  def rejects_arguments?(result), do: tag(result) == :ignore or error?(result)

  @doc "Removes what transactions have put around their function's result."
  @spec unwrap(term) :: term
  def unwrap({tag, inner}) when tag in [:ok, :atomic], do: unwrap(inner)
  def unwrap(result), do: result

  defp outage_tag?(result) do
    name = Enum.join(tags(result), "_")
    negated? = Enum.any?(String.split(name, "_"), &(&1 in @negations))
    outages = if negated?, do: @unavailable, else: @unavailable -- @neutral
    classify(result).kind == :tag and String.contains?(name, @undelivered ++ outages)
  end

  # Leaves out data, as in `{:queued, %{timeout: 5}}`.
  defp tags(tuple) when is_tuple(tuple), do: Enum.flat_map(Tuple.to_list(tuple), &tags/1)
  defp tags(other), do: List.wrap(tag(other))

  defp classify_wrapped(inner, kinds) do
    class = classify(inner)
    if class.kind in kinds, do: Map.put(class, :wrapped, true), else: %{kind: :ok}
  end

  defp tag(tuple) when is_atom(elem(tuple, 0)), do: tag(elem(tuple, 0))

  # The name of a module or a node is data.
  defp tag(atom) when is_atom(atom) and not is_boolean(atom),
    do: if(not String.contains?(Atom.to_string(atom), ["Elixir.", "@"]), do: atom)

  defp tag(_other), do: nil

  defp with_cause(kind, result) do
    if cause = cause(result), do: %{kind: kind, cause: cause}, else: %{kind: kind}
  end

  defp cause(result) when result == :snooze or elem(result, 0) == :snooze, do: :postponed
  defp cause({tag, :not_found}) when tag in @error_tags, do: :missing
  defp cause({_tag, %{__struct__: Ecto.Changeset}}), do: :invalid

  defp cause({_tag, %{__struct__: Ash.Error.Invalid, errors: _} = error}),
    do: if(Enum.any?(plain(error).errors, &(&1 =~ "has already been taken")), do: :invalid)

  defp cause(result) do
    words = words(result, @reason_depth)

    cond do
      Enum.any?(words, &String.contains?(&1, @undelivered)) -> :undelivered
      Enum.any?(words, &String.contains?(&1, @unavailable)) -> :unavailable
      true -> nil
    end
  end

  defp words(_term, 0), do: []
  defp words(atom, _depth) when is_atom(atom), do: [Atom.to_string(atom)]
  defp words(text, _depth) when is_binary(text), do: [text]
  defp words(tuple, depth) when is_tuple(tuple), do: words(Tuple.to_list(tuple), depth)
  defp words(%_{} = struct, depth), do: words(Map.values(struct), depth)
  defp words(%{} = map, depth), do: words(Map.to_list(map), depth)
  defp words([head | tail], depth), do: words(head, depth - 1) ++ words(tail, depth)
  defp words(_other, _depth), do: []

  defp plain(struct), do: Results.plain(struct)
end
