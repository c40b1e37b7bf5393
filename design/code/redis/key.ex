defmodule MyApp.Thing.Key do
  @moduledoc """
  The text of a key in Redis. `1` and `"1"` are one key. A key without a reliable text raises
  `FunctionClauseError`, and so does `nil`, which all callers without an id would share.
  """

  # These structs print their whole value. Others can print anything, such as `[REDACTED]`.
  @scalars [Date, DateTime, Decimal, NaiveDateTime, Time, URI, Version]
  @complete @scalars ++ [Date.Range, Duration, Range, Regex]

  @doc "Encodes a string, a number, an atom, or a struct of `@scalars`, as `to_string/1` does."
  @spec scalar(String.t() | number | atom | struct) :: String.t()
  def scalar(key) when is_binary(key) or is_number(key), do: to_string(key)
  def scalar(key) when is_atom(key) and key != nil, do: to_string(key)
  def scalar(%module{} = key) when module in @scalars, do: to_string(key)

  @doc """
  Encodes nested data with all its fields, also those that `inspect/1` hides: keep secrets out of
  keys. It refuses anonymous functions, ports, and the pids and references of other nodes.
  """
  @spec term(term) :: String.t()
  def term(key) when is_binary(key), do: key

  def term(key) when key != nil do
    inspect(key,
      structs: plain?(key),
      limit: :infinity,
      printable_limit: :infinity,
      charlists: :as_lists,
      custom_options: [sort_maps: true],
      inspect_fun: &print/2
    )
  end

  # Unless a key is plain, its structs print as maps. Every part is visited, because any can raise.
  defp plain?(%MapSet{} = set), do: plain?(MapSet.to_list(set))
  defp plain?(%module{}) when module in @complete, do: true

  defp plain?(%_{} = struct),
    do: plain?(Map.values(struct)) and Inspect.impl_for(struct) == Inspect.Any

  defp plain?(map) when is_map(map), do: plain?(Map.to_list(map))
  defp plain?(tuple) when is_tuple(tuple), do: plain?(Tuple.to_list(tuple))
  defp plain?([head | tail]), do: Enum.all?([plain?(head), plain?(tail)])
  defp plain?(id) when (is_pid(id) or is_reference(id)) and node(id) == node(), do: false
  defp plain?(key) when is_bitstring(key) or is_number(key) or is_atom(key) or key == [], do: true
  defp plain?(fun) when is_function(fun), do: named!(Function.info(fun, :type))

  # Only `&Module.name/1` has the same text in every build, and hides no variables.
  @spec named!({:type, :external}) :: true
  defp named!({:type, :external}), do: true

  # The order of atoms in a set differs between VMs.
  defp print(%MapSet{} = set, options),
    do:
      Inspect.Algebra.concat([
        "MapSet.new(",
        Inspect.Algebra.to_doc(Enum.sort(set), options),
        ")"
      ])

  # The local pids of different VMs look alike.
  defp print(pid, _options) when is_pid(pid) do
    {:ok, host} = :inet.gethostname()
    String.replace(inspect(pid), "#PID<0.", "#PID<#{node()} #{host} #{System.pid()} ")
  end

  defp print(other, options), do: Inspect.inspect(other, options)
end
