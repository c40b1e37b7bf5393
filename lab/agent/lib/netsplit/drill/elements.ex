defmodule Netsplit.Drill.Elements do
  @moduledoc """
  Flattens a value into lines, so that two long values can be diffed. Each line is a list item, a
  set member or a scalar, prefixed with its key path.
  """

  alias Netsplit.Drill.Text

  @spec to_lines(term) :: [String.t()]
  def to_lines(value), do: value_lines(value, "")

  defp value_lines(%MapSet{} = set, path), do: item_lines(Enum.sort(set), path)

  defp value_lines(map, path) when is_map(map) do
    if Text.scalar_struct?(map),
      do: [path <> Text.value(map)],
      else: map |> Map.drop([:__struct__, :__meta__]) |> Enum.sort() |> pair_lines(path)
  end

  defp value_lines(list, path) when length(list) >= 0,
    do: if(Keyword.keyword?(list), do: pair_lines(list, path), else: item_lines(list, path))

  defp value_lines(tuple, path) when is_tuple(tuple) do
    fields = Tuple.to_list(tuple)

    case Enum.count(fields, &(is_list(&1) or is_map(&1))) do
      0 -> [path <> Text.value(tuple)]
      1 -> Enum.flat_map(fields, &value_lines(&1, path))
      _ -> fields |> Enum.with_index(&value_lines(&1, "#{path}elem(#{&2}): ")) |> Enum.concat()
    end
  end

  defp value_lines(value, path), do: [path <> Text.value(value)]

  defp item_lines(list, path), do: Enum.map(list, &(path <> Text.value(&1)))

  # Emit a line for a nested empty map or list, so that its key still appears in the diff.
  defp pair_lines([], ""), do: []
  defp pair_lines([], path), do: [path <> "(empty)"]

  defp pair_lines(pairs, path),
    do: Enum.flat_map(pairs, fn {key, value} -> value_lines(value, path <> key_prefix(key)) end)

  defp key_prefix(key) when is_atom(key), do: Macro.inspect_atom(:key, key) <> " "
  defp key_prefix(key), do: Text.value(key) <> " => "
end
