defmodule Netsplit.Explore.Results do
  @moduledoc """
  Passes one call's result to later calls, in the variable `started`. A call's `from` names the
  function whose result it uses.
  """

  @doc """
  Returns expressions that may identify the entity in these results, as two lists: those to try
  before a generated key, and those to try after it.
  """
  @spec key_expressions([term]) :: {[String.t()], [String.t()]}
  def key_expressions([same, same | _]), do: {[], []}
  # Try a pid last, because it goes stale when the process moves.
  def key_expressions([one, _ | _]) when is_pid(one), do: {[], ["started"]}

  def key_expressions([one, _ | _]) when is_map(one),
    do: {for(field <- Enum.take(id_fields(one), 2), do: "started.#{field}"), ["started"]}

  def key_expressions([one, _ | _]) when not is_tuple(one), do: {["started"], []}
  def key_expressions(_values), do: {[], []}

  @doc "Whether each result has a distinct id, as when every call stores a new record."
  @spec distinct_ids?([term]) :: boolean
  def distinct_ids?(values) do
    identities = Enum.map(values, &entity_id/1)
    length(values) > 1 and nil not in identities and identities == Enum.uniq(identities)
  end

  @doc """
  Orders a plan for a drill, in which `started` is the result of the last start above a call. A change
  whose result is used becomes a start.
  """
  @spec order_for_drill([map]) :: [map]
  def order_for_drill(plan) do
    used = Enum.map(plan, & &1.from)
    plan = for call <- plan, do: if(call.name in used, do: %{call | role: :start}, else: call)
    dependents_in_order(nil, plan)
  end

  defp dependents_in_order(name, plan) do
    calls = Enum.filter(plan, &(&1.from == name))

    calls =
      if name, do: Enum.sort_by(calls, &{&1.role == :start, &1.role == :remove}), else: calls

    Enum.flat_map(calls, &[&1 | dependents_in_order(&1.name, plan)])
  end

  defp entity_id(id) when is_binary(id) or is_integer(id) or is_reference(id), do: id

  defp entity_id(map) when is_map(map),
    do: if(id_fields(map) != [], do: Map.take(map, id_fields(map)))

  defp entity_id(_other), do: nil

  defp id_fields(map) do
    fields =
      for field when is_atom(field) <- Map.keys(map),
          "#{field}" =~ ~r/^(\w+_)?(id|uuid|code|slug|ref|token)$/,
          do: field

    Enum.sort_by(fields, &{&1 != :id, &1})
  end
end
