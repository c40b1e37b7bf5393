defmodule Netsplit.CallCounts do
  @moduledoc "Tells which functions have run, from the VM's call counters. No code is changed."

  @typedoc "A function, such as `Shop.Cart.add/2`."
  @type name :: String.t()

  @doc """
  Starts counting. A module that is loaded again loses its counters, unless `reloads` is set. That
  counts in every module loaded from now on, which is slower.
  """
  @spec start(%{functions: [name], reloads: boolean}) :: nil
  def start(%{functions: names, reloads: reloads?}) do
    for {module, _, _} = function <- Enum.map(names, &parse/1),
        Code.ensure_loaded?(module),
        do: :erlang.trace_pattern(function, true, [:call_count])

    if reloads?, do: :erlang.trace_pattern(:on_load, true, [:call_count])
    nil
  end

  @doc "Returns the functions that have run, and those that may have: a mock took their counter."
  @spec called(%{functions: [name]}) :: [name]
  def called(%{functions: names}), do: Enum.filter(names, &called?(parse(&1)))

  defp called?(function) do
    {:call_count, count} = :erlang.trace_info(function, :call_count)
    count not in [0, :undefined]
  end

  defp parse(name) do
    [_, module, function, arity] = Regex.run(~r{^(.*)\.(.+)/(\d+)$}s, name)
    {Module.concat([module]), String.to_atom(function), String.to_integer(arity)}
  end
end
