defmodule Netsplit.Actions.Source do
  @moduledoc """
  Prints a recorded Ash action as Elixir source, and recognises actions in race files.
  """

  alias Netsplit.Actions
  alias Netsplit.Replay.Built

  @operators ~w(== != < > <= >= + - * / in <> && ||)a
  @expression_functions ~w(is_nil now today ago from_now contains)a
  @expression_structs [Ash.Query.BooleanExpression, Ash.Query.Call, Ash.Query.Not]

  @doc "Prints the call as a pipeline. `code` converts an argument to source text."
  @spec print_pipeline(Built.t(), (term -> String.t())) :: String.t()
  def print_pipeline(%Built{module: module, function: name, arguments: [first | rest]}, code) do
    arguments =
      for {argument, from_end} <- Enum.zip(rest, length(rest)..1//-1) do
        cond do
          is_struct(argument) and argument.__struct__ in @expression_structs ->
            "Ash.Expr.expr(#{print_expression(argument, code)})"

          from_end == 1 and argument != [] and Keyword.keyword?(argument) ->
            String.slice(code.(argument), 1..-2//1)

          true ->
            code.(argument)
        end
      end

    "#{code.(first)}\n|> #{inspect(module)}.#{name}(#{Enum.join(arguments, ", ")})"
  end

  defp print_expression(%{__struct__: Ash.Query.BooleanExpression} = it, code),
    do: "#{print_operand(it.left, code)} #{it.op} #{print_operand(it.right, code)}"

  defp print_expression(%{__struct__: Ash.Query.Not, expression: inner}, code),
    do: "not(#{print_expression(inner, code)})"

  defp print_expression(%{__struct__: Ash.Query.Call, name: name, args: [left, right]}, code)
       when name in @operators,
       do: "#{print_operand(left, code)} #{name} #{print_operand(right, code)}"

  defp print_expression(
         %{__struct__: Ash.Query.Call, name: name, relationship_path: []} = it,
         code
       )
       when name in @expression_functions,
       do: "#{name}(#{Enum.map_join(it.args, ", ", &print_expression(&1, code))})"

  defp print_expression(%{__struct__: Ash.Query.Ref, attribute: name} = ref, code)
       when is_atom(name) do
    path = ref.relationship_path ++ [name]
    plain? = Enum.all?(path, &(Macro.classify_atom(&1) == :identifier))
    if plain?, do: Enum.join(path, "."), else: "^#{code.(ref)}"
  end

  defp print_expression(value, code) when is_atom(value) or is_number(value), do: code.(value)
  defp print_expression(value, code), do: "^#{code.(value)}"

  # Parenthesize only binary operations: `(not x)` parses as a block, which Ash rejects.
  defp print_operand(inner, code) do
    binary? =
      match?(%{__struct__: Ash.Query.BooleanExpression}, inner) or
        match?(%{__struct__: Ash.Query.Call, operator?: true}, inner)

    if binary?, do: "(#{print_expression(inner, code)})", else: print_expression(inner, code)
  end

  @doc "Returns the action that the last expression runs, if it uses the resource's full name."
  @spec action(Macro.t()) :: Actions.t() | nil
  def action({:__block__, _, [_ | _] = forms}), do: action(List.last(forms))

  def action(code) do
    with {Ash, _, _} = last <- match_call(expand_pipes(code), :runs) do
      built =
        code |> expand_pipes() |> Macro.prewalker() |> Enum.find_value(&match_call(&1, :builds))

      {module, name, arguments} = built || last
      Actions.for_call({module, name, Enum.map(arguments, &argument_value/1)})
    end
  end

  defp match_call({{:., _, [{:__aliases__, _, _} = module, name]}, _, arguments}, role) do
    module = alias_to_module(module)
    if Actions.role(module, name) == role, do: {module, name, arguments}
  end

  defp match_call(_code, _role), do: nil

  defp argument_value(code) do
    resource =
      code
      |> Macro.prewalker()
      |> Stream.map(&alias_to_module/1)
      |> Enum.find(&Actions.resource?/1)

    if Keyword.keyword?(code), do: Keyword.take(code, [:action]), else: resource || code
  end

  defp alias_to_module({:__aliases__, _, parts}),
    do: if(Enum.all?(parts, &is_atom/1), do: Module.concat(parts))

  defp alias_to_module(_code), do: nil

  @doc "Replaces each `Ash.get!` call in the AST with the result of `fun`."
  @spec map_get_calls(Macro.t(), (Macro.t() -> Macro.t())) :: Macro.t()
  def map_get_calls(code, fun) do
    Macro.postwalk(expand_pipes(code), fn
      {{:., _, [{:__aliases__, _, [:Ash]}, :get!]}, _, [_, _ | _]} = load -> fun.(load)
      other -> other
    end)
  end

  defp expand_pipes(code) do
    Macro.postwalk(code, fn
      {:|>, _, [left, {{:., _, _} = callee, meta, arguments}]} ->
        {callee, meta, [left | arguments]}

      other ->
        other
    end)
  end
end
