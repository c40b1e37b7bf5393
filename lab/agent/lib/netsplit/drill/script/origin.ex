defmodule Netsplit.Drill.Script.Origin do
  @moduledoc "Tells from a script's code what an expression holds in every run."

  @typedoc """
  `:on` is the result of an `on` that may name several nodes, `:list` a list built from answers,
  and `:node_names` the result of `Node.list/0`. It is nil if unknown.
  """
  @type t :: :on | :list | :node_names | nil
  @typedoc "The origins of variables, by name, and of functions, by name and arity."
  @type known :: [{atom | {atom, arity}, t}]

  @list_builders [:map, :sort, :sort_by, :uniq, :dedup, :reverse]

  @spec of(Macro.t(), known) :: t
  def of({:|>, _, [first, {call, meta, rest}]}, known),
    do: of({call, meta, [first | List.wrap(rest)]}, known)

  def of({:on, _, [node, code | _]}, _known) when is_atom(node),
    do: if(of(code, []) == :node_names, do: :node_names)

  def of({:on, _, [_, _ | _]}, _known), do: :on
  def of({{:., _, [{:__aliases__, _, [:Node]}, :list]}, _, _}, _known), do: :node_names
  def of({:__block__, _, forms}, known), do: of(List.last(forms), known)
  def of([do: code], known), do: of(code, known)

  def of({{:., _, [{:__aliases__, _, [:Enum]}, name]}, _, [list | rest]}, known)
      when name in @list_builders,
      do: if(of(list, known) in [:on, :list] or asks?(rest), do: :list)

  def of({:for, _, [_ | _] = arguments}, _known) do
    with [[do: body]] <- Enum.filter(arguments, &is_list/1),
         true <- asks?(body),
         do: :list,
         else: (_ -> nil)
  end

  def of({name, _, nil}, known), do: lookup(known, name)

  def of({name, _, arguments}, known) when is_list(arguments),
    do: lookup(known, {name, length(arguments)})

  def of(_code, _known), do: nil

  defp asks?(code), do: Enum.any?(Macro.prewalker(code), &match?({:on, _, [_ | _]}, &1))

  # A name that is bound in several ways has no known origin.
  defp lookup(known, key) do
    case for({^key, origin} <- known, uniq: true, do: origin) do
      [origin] -> origin
      _ -> nil
    end
  end

  @doc "Adds the variables that `code` binds, and the functions that it defines."
  @spec learn(Macro.t(), known) :: known
  def learn(code, known) do
    all = Enum.reduce(Macro.prewalker(code), known, &(bindings(&1, &2) ++ &2))
    for {key, _} <- all, origin = lookup(all, key), uniq: true, do: {key, origin}
  end

  defp bindings({:=, _, [{name, _, nil}, value]}, known), do: [{name, of(value, known)}]
  defp bindings({kind, _, [pattern, _]}, _known) when kind in [:=, :<-, :->], do: unknown(pattern)

  defp bindings({kind, _, [head, body]}, known) when kind in [:def, :defp] do
    case with({:when, _, [call, _]} <- head, do: call) do
      {name, _, parameters} ->
        [{{name, length(List.wrap(parameters))}, of(body, known)} | unknown(parameters)]

      _invalid ->
        []
    end
  end

  defp bindings(_code, _known), do: []

  defp unknown(pattern), do: for({name, _, nil} <- Macro.prewalker(pattern), do: {name, nil})
end
