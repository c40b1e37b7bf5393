defmodule Netsplit.Regexes do
  @moduledoc """
  Makes regexes usable across nodes. Since OTP 28 a compiled regex is a reference, which works
  only in the VM that made it.
  """

  @doc "Recompiles the regexes in a term that came from another VM."
  @spec localize(value) :: value when value: term
  def localize(%{__struct__: Regex, re_pattern: pattern} = regex) when is_tuple(pattern) do
    foreign? = Enum.any?(Tuple.to_list(pattern), &(is_reference(&1) and node(&1) != node()))
    if foreign?, do: Regex.compile!(regex.source, regex.opts), else: regex
  end

  def localize(%{} = map), do: map |> Map.to_list() |> localize() |> Map.new()
  def localize([head | tail]), do: [localize(head) | localize(tail)]

  def localize(tuple) when is_tuple(tuple),
    do: tuple |> Tuple.to_list() |> localize() |> List.to_tuple()

  def localize(leaf), do: leaf
end
