defmodule Netsplit.Drill.Script.Operands do
  @moduledoc """
  Refuses a test whose operands decide it whatever the nodes do: the answers of several nodes taken
  as one answer, or a label taken as a node name. `Netsplit.Drill.Script.Watch` passes the operands
  through here while a script runs.

  An operand may hold several answers only at times, like the result of `Enum.find/2`. Unless its
  origin is known, a test of it is refused only if one of the answers would have decided otherwise.
  """

  alias Netsplit.Drill.Script.{Answers, Comparison, Ending, Origin, Outside, Remote}
  alias Netsplit.Drill.Text

  @type test :: :equal | :order | :in | :has | :differ | :single | :truth | {:holds, function}
  @type site :: [
          {:line, pos_integer}
          | {:judged | :in_function, boolean}
          | {:origins, [Origin.t()]}
          | {:text | :spelling, String.t() | nil}
        ]

  @any :"$netsplit_any"

  @doc "Stands for a variable in a pattern."
  @spec any() :: atom
  def any, do: @any

  @doc """
  Returns one of two operands, and checks the test once it has both. A call for each lets ExUnit
  still see the operator. `in` evaluates its right side first.
  """
  @spec operand(value, :left | :right, test, site) :: value when value: term
  def operand(value, side, test, site) do
    case {side, Process.delete({__MODULE__, site})} do
      {:right, {:left, left}} -> compare(left, test, value, site)
      {:left, {:right, right}} -> compare(value, test, right, site)
      _first -> in_script?() && Process.put({__MODULE__, site}, {side, value})
    end

    value
  end

  defp compare(left, test, right, site) do
    if test != :differ, do: Comparison.note(site[:text], left: left, right: right)
    against(left, test, right, site)
  end

  @doc "Returns the value of a `match?/2`, whose source is `text`."
  @spec subject(value, String.t()) :: value when value: term
  def subject(value, text) do
    if in_script?(), do: Comparison.note(text, right: value)
    value
  end

  @doc "Has an assertion judge each element of a list that the script built from answers."
  @spec each([term]) :: [term]
  def each(list),
    do: if(list != [] and Outside.here?(), do: Answers.mark_per_node(list), else: list)

  @doc "Checks a test of `value` against `other`, and returns `value`."
  @spec against(value, test, term, site) :: value when value: term
  def against(value, test, other, site) do
    [first, second] = site[:origins]
    # Outside an assertion, `previous != nil` asks whether there are answers.
    presence? = test == :equal and nil in [value, other] and !(site[:judged] || first || second)
    fault = in_script?() && !presence? && fault(test, {value, first}, {other, second})
    if fault, do: Ending.refuse(explain(fault, site), site), else: value
  end

  defp in_script?, do: Outside.here?() or Remote.inside_on?()

  defp fault(:equal, {a, _} = left, {b, _} = right) do
    mismatch(left, b) || mismatch(right, a) ||
      Enum.find_value(parts(a, b), fn {a, b} -> fault(:equal, {a, nil}, {b, nil}) end)
  end

  defp fault(:order, {a, _} = left, {b, _} = right),
    do: is_list(a) != is_list(b) && (several(left) || several(right))

  defp fault(:single, left, right), do: several(left) || several(right)
  defp fault(:truth, left, right), do: fault({:holds, &(!&1)}, left, right)

  defp fault({:holds, holds?}, {value, origin} = left, _right) do
    with {:several, _} = fault <- several(left),
         do: (origin != nil or Enum.any?(value, &(holds?.(&1) != holds?.(value)))) && fault
  end

  defp fault(:has, left, right), do: fault(:in, right, left)
  defp fault(:in, left, {%Range{}, _}), do: several(left)

  defp fault(:in, {value, _} = left, {collection, origin} = right) do
    items = items(collection)

    cond do
      Enum.any?(items, &fits?(&1, value)) -> nil
      origin == :node_names and label?(value) -> {:label, value}
      several(right) && meant_for_each?(value, items) -> several(right)
      same_kind_among?(value, items) -> nil
      true -> Enum.find_value(items, &fault(:equal, left, {&1, nil}))
    end
  end

  defp fault(:differ, left, {removed, _}) do
    Enum.find_value(items(removed), fn item ->
      (label?(item) or node_name?(item)) && fault(:in, {item, nil}, left)
    end)
  end

  defp same_kind_among?(value, items),
    do: Enum.any?([&is_list/1, &label?/1, &node_name?/1], &(&1.(value) and Enum.any?(items, &1)))

  defp mismatch({value, origin} = operand, other) do
    cond do
      label?(value) and node_name?(other) -> {:label, value}
      origin == :node_names -> Enum.find_value(items(other), &(label?(&1) && {:label, &1}))
      !several(operand) or fits?(other, value) -> nil
      true -> meant_as_one?(other, operand) && {:several, value}
    end
  end

  defp meant_as_one?(other, {answers, origin}) when is_list(other),
    do: origin == :on and one_list_of?(other, answers)

  defp meant_as_one?(other, {answers, origin}),
    do: origin != nil or Enum.any?(answers, &fits?(other, &1))

  # Each node answered with a list, and `list` can only be meant as one of them.
  defp one_list_of?(list, answers) when length(list) != length(answers),
    do: Enum.all?(answers, &is_list/1) and Enum.any?(answers, &fits?(list, &1))

  defp one_list_of?(_list, _answers), do: false

  defp meant_for_each?(value, answers) do
    not is_list(value) and Enum.all?(answers, &(is_list(&1) or is_map(&1))) and
      (label?(value) or node_name?(value) or Enum.any?(answers, &(value in items(&1))))
  end

  defp several({[_ | _] = value, origin}),
    do: (origin == :list or Answers.of_several?(value)) && {:several, value}

  defp several(_operand), do: nil

  defp items(list) when is_list(list), do: if(List.improper?(list), do: [], else: list)
  defp items(%MapSet{} = set), do: MapSet.to_list(set)
  defp items(%{} = map), do: Map.keys(map)
  defp items(_other), do: []

  # The pairs that are compared when two containers are.
  defp parts([a | as], [b | bs]), do: [{a, b} | parts(as, bs)]
  defp parts(%MapSet{} = a, %MapSet{} = b), do: parts(Enum.sort(a), Enum.sort(b))

  defp parts(%{} = a, %{} = b),
    do: for({key, value} <- Map.to_list(a), is_map_key(b, key), do: {value, Map.get(b, key)})

  defp parts(a, b) when tuple_size(a) == tuple_size(b),
    do: parts(Tuple.to_list(a), Tuple.to_list(b))

  defp parts(_a, _b), do: []

  defp fits?(@any, _value), do: true
  defp fits?([a | as], [b | bs]), do: fits?(a, b) and fits?(as, bs)

  defp fits?(a, b) when tuple_size(a) == tuple_size(b) or (is_map(a) and is_map(b)),
    do: Enum.all?(parts(a, b), fn {a, b} -> fits?(a, b) end)

  defp fits?(a, b), do: a == b

  defp label?(term), do: is_atom(term) and Atom.to_string(term) in Map.values(Text.labels())
  defp node_name?(term), do: is_atom(term) and is_map_key(Text.labels(), Atom.to_string(term))

  defp explain({:label, label}, _site) do
    "compares the label #{inspect(label)} with a node name, and they are never equal. " <>
      "Write `node_name(#{inspect(label)})`."
  end

  defp explain({:several, answers}, site) do
    "tests the list of the nodes' answers, #{Text.shown(answers)}, as if it were " <>
      "one answer. Move the test inside `on`, as in " <>
      "`#{site[:spelling] || "on(nodes(), EXPR == VALUE)"}`, or compare with a list of all answers."
  end
end
