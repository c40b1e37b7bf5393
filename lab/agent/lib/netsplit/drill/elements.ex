defmodule Netsplit.Drill.Elements do
  @moduledoc """
  Flattens a value into lines, so that two long values can be diffed. Each line is a list item, a
  set member or a scalar, prefixed with its key path.
  """

  alias Netsplit.Drill.Text

  @spec of(term) :: [String.t()]
  def of(value), do: elements(value, "")

  defp elements(%MapSet{} = set, path), do: items(Enum.sort(set), path)

  defp elements(map, path) when is_map(map) do
    if Text.scalar_struct?(map),
      do: [path <> Text.value(map)],
      else: map |> Map.drop([:__struct__, :__meta__]) |> Enum.sort() |> pairs(path)
  end

  defp elements(list, path) when length(list) >= 0,
    do: if(Keyword.keyword?(list), do: pairs(list, path), else: items(list, path))

  defp elements(tuple, path) when is_tuple(tuple) do
    fields = Tuple.to_list(tuple)

    case Enum.count(fields, &(is_list(&1) or is_map(&1))) do
      0 -> [path <> Text.value(tuple)]
      1 -> Enum.flat_map(fields, &elements(&1, path))
      _ -> fields |> Enum.with_index(&elements(&1, "#{path}elem(#{&2}): ")) |> Enum.concat()
    end
  end

  defp elements(value, path), do: [path <> Text.value(value)]

  defp items(list, path), do: Enum.map(list, &(path <> Text.value(&1)))

  # Emit a line for a nested empty collection, so that its key still appears in the diff.
  defp pairs([], ""), do: []
  defp pairs([], path), do: [path <> "(empty)"]

  defp pairs(pairs, path),
    do: Enum.flat_map(pairs, fn {key, value} -> elements(value, path <> key(key)) end)

  defp key(key) when is_atom(key), do: Macro.inspect_atom(:key, key) <> " "
  defp key(key), do: Text.value(key) <> " => "
end
