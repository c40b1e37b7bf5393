defmodule Netsplit.TestHelper.Settings do
  @moduledoc "Finds what a test helper puts in the application environment, without running it."

  @typedoc """
  `app` is nil if it is computed. For a computed key, `keys` has the atoms of its statement and of
  the assignments that it uses. `value` is known if it is a literal.
  """
  @type t :: %{place: String.t(), app: atom, keys: [term], value: {:ok, term} | :unknown}

  @spec read(Path.t()) :: [t]
  def read(file) do
    forms = file |> File.read!() |> String.trim_leading("\uFEFF") |> parse()
    assignments = Enum.filter(forms, &match?({:=, _, _}, &1))

    for form <- forms,
        {callee, meta, arguments} <- Macro.prewalker(form),
        {app, key, value} <- entries(function(callee), arguments),
        app != :ex_unit do
      %{
        place: "#{file}:#{meta[:line]}",
        app: if(is_atom(app), do: app),
        keys: if(is_atom(key), do: [key], else: atoms(with_inputs(form, assignments))),
        value: literal(value)
      }
    end
  end

  defp parse(text) do
    case Code.string_to_quoted(text) do
      {:ok, code} -> code |> Macro.prewalk(%{}, &simplify/2) |> elem(0) |> Netsplit.Source.forms()
      {:error, _} -> []
    end
  end

  # Expands pipes and aliases, and drops modules, whose functions may never run.
  defp simplify({:defmodule, _, _}, aliases), do: {nil, aliases}

  defp simplify({:|>, _, [first, {callee, meta, rest}]}, aliases) when is_list(rest),
    do: {{callee, meta, [first | rest]}, aliases}

  defp simplify({:alias, _, [_ | _] = arguments}, aliases),
    do: {nil, Enum.into(aliased(arguments), aliases)}

  defp simplify({:__aliases__, _, [first | rest]}, aliases) when is_atom(first),
    do: {Module.concat(Map.get(aliases, first, [first]) ++ rest), aliases}

  defp simplify(form, aliases), do: {form, aliases}

  defp aliased([{:__aliases__, _, [first | _] = parts} | options]) when is_atom(first) do
    case options do
      [[{:as, {_, _, [name]}} | _]] -> [{name, parts}]
      _ -> [{List.last(parts), parts}]
    end
  end

  defp aliased([{{:., _, [{:__aliases__, _, base}, :{}]}, _, names} | _]),
    do: for({:__aliases__, _, parts} <- names, do: {List.last(parts), base ++ parts})

  defp aliased(_other), do: []

  defp function({:., _, [module, name]}) when module in [Application, :application], do: name
  defp function(imported), do: imported

  defp entries(name, [app, key, value | _]) when name in [:put_env, :set_env],
    do: [{app, key, value}]

  defp entries(name, [config | _]) when name in [:put_all_env, :set_env],
    do: for({app, env} <- pairs(config), {key, value} <- pairs(env), do: {app, key, value})

  defp entries(_name, _arguments), do: []

  defp pairs(code), do: if(Keyword.keyword?(code), do: code, else: [{code, code}])

  defp with_inputs(form, assignments) do
    List.foldr(assignments, [form], fn {:=, _, [pattern, _]} = assignment, used ->
      if Enum.any?(names(pattern), &(&1 in names(used))), do: [assignment | used], else: used
    end)
  end

  defp names(code), do: for({name, _, nil} <- Macro.prewalker(code), name != :_, do: name)

  defp atoms(code),
    do: for(atom <- Macro.prewalker(code), is_atom(atom), uniq: true, do: atom)

  # A struct's module may exist only in the tests.
  defp literal(code) do
    if Macro.quoted_literal?(code) and
         not Enum.any?(Macro.prewalker(code), &match?({:%, _, _}, &1)),
       do: {:ok, elem(Code.eval_quoted(code), 0)},
       else: :unknown
  end
end
