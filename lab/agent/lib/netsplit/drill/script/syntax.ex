defmodule Netsplit.Drill.Script.Syntax do
  @moduledoc "Reads the `steps` of a drill file, without running any of it."

  alias Netsplit.Drill.Script
  alias Netsplit.Drill.Script.{Origin, Watch}
  alias Netsplit.Source

  @unit_ms %{"ms" => 1, "s" => 1_000, "m" => 60_000, "h" => 3_600_000}
  @keyword_unit_ms [
    millisecond: 1,
    second: 1_000,
    minute: 60_000,
    hour: 3_600_000,
    day: 86_400_000
  ]
  @steps_taking_nodes [
    :cut,
    :cut_link,
    :on,
    :kill,
    :stop,
    :restart,
    :freeze,
    :thaw,
    :shift_clock,
    :node_name
  ]
  @steps_of_version_5 [cut_link: 1, cut_link: 2, cut_link: 3, restart: 2]

  @spec read(Macro.t(), pos_integer, pos_integer) :: map
  def read(body, line, version) do
    code = Macro.postwalk({:__block__, [], Source.forms(body)}, &rewrite_statements/1)
    # Append `:ok`, because a tail call would leave no line in the stack trace.
    source = Source.source({:__block__, [], [code, :ok]}, line)
    %{expression: %{source | text: "steps", line: line}, version: version}
  end

  defp rewrite_statements({:__block__, meta, forms}),
    do: {:__block__, meta, Enum.map(forms, &rewrite_statement/1)}

  defp rewrite_statements({:do, {:=, _, _} = form}), do: {:do, rewrite_statement(form)}
  defp rewrite_statements(other), do: other

  defp rewrite_statement({:heal, meta, nil}), do: {:heal, meta, []}

  # Count a match such as `:ok = on(…)` or `[leader] = …` as an assertion, since it can fail.
  defp rewrite_statement({:=, meta, [pattern, _]} = match) do
    expects? = &(is_atom(&1) or is_number(&1) or is_binary(&1) or match?({:^, _, _}, &1))

    if is_list(pattern) or Enum.any?(Macro.prewalker(pattern), expects?),
      do: quote(do: unquote(Script).held(unquote(match), unquote(meta[:line]))),
      else: match
  end

  defp rewrite_statement(other), do: other

  @doc """
  Adds the import of the step macros to a parsed file that has `steps`, and records which nodes
  each script mentions.
  """
  @spec import_steps(map) :: map
  def import_steps(%{prelude: prelude, blocks: drills} = file) do
    if steps = Enum.find_value(drills, & &1[:steps]) do
      forms = prelude |> Source.quoted("") |> Source.forms() |> Enum.reject(&imports_ex_unit?/1)
      own = Enum.flat_map(forms, &defined_functions/1)
      withheld = withheld_steps(steps.version, forms, drills)

      {modules, others} = Enum.split_with(forms, &Source.Modules.definition?/1)
      known = for {{_name, _arity}, _} = function <- Origin.learn(others, []), do: function

      watched =
        for form <- forms,
            do:
              if(form in modules,
                do: prepare_module(form, withheld),
                else: watch_function(form, known)
              )

      code =
        quote do
          require ExUnit.Assertions
          require Watch
          unquote(quote_import(own ++ withheld))
          unquote_splicing(watched)
        end

      prelude = %{prelude | quoted: Source.encode(code)}

      %{
        prelude: prelude,
        blocks: Enum.map(drills, &watch_steps(put_requirements(&1, forms, withheld), known))
      }
    else
      file
    end
  end

  def import_steps(error), do: error

  # Before version 5 these names were free, so a file of such a version may import its own.
  defp withheld_steps(version, prelude, drills) do
    scripts = for %{steps: steps} <- drills, do: Source.quoted(steps.expression, "")
    parts = Enum.reject(Macro.prewalker([prelude, scripts]), &imports_ex_unit?/1)
    imports? = Enum.any?(parts, &match?({name, _, [_ | _]} when name in [:import, :use], &1))
    if version < 5 and imports?, do: @steps_of_version_5, else: []
  end

  defp quote_import(except),
    do: quote(do: import(Script.Macros, except: unquote(Enum.uniq(except)), warn: false))

  # A module can use the steps too, except those whose names it defines.
  defp prepare_module(module, withheld) do
    module
    |> Source.Modules.prepend(fn definition ->
      quote_import(Enum.flat_map(Macro.prewalker(definition), &defined_functions/1) ++ withheld)
    end)
    |> Macro.postwalk(&if(imports_ex_unit?(&1), do: nil, else: &1))
    |> watch_function([])
  end

  defp watch_function({kind, meta, [head, body]} = form, known) when kind in [:def, :defp],
    do: {kind, meta, [head, Watch.wrap(body, known: Origin.learn(form, known), judged: false)]}

  defp watch_function({kind, meta, parts}, known) when kind in [:defmodule, :defimpl, :__block__],
    do: {kind, meta, watch_function(parts, known)}

  defp watch_function({:do, body}, known), do: {:do, watch_function(body, known)}

  defp watch_function(forms, known) when is_list(forms),
    do: Enum.map(forms, &watch_function(&1, known))

  defp watch_function(other, _known), do: other

  defp watch_steps(%{steps: %{expression: source}} = drill, known) do
    code = Source.quoted(source, "")
    watched = Watch.wrap(code, known: Origin.learn(code, known), judged: false)
    put_in(drill.steps.expression.quoted, Source.encode(watched))
  end

  defp watch_steps(drill, _known), do: drill

  defp imports_ex_unit?(form),
    do: match?({:import, _, [{:__aliases__, _, [:ExUnit, :Assertions]} | _]}, form)

  defp defined_functions({kind, meta, [{:when, _, [head | _]} | _]}),
    do: defined_functions({kind, meta, [head]})

  defp defined_functions({kind, _, [{name, _, parameters} | _]})
       when kind in [:def, :defp, :defmacro, :defmacrop, :defdelegate] and is_atom(name) do
    parameters = List.wrap(parameters)
    required = Enum.count(parameters, &(not match?({:\\, _, _}, &1)))
    for arity <- required..length(parameters), do: {name, arity}
  end

  defp defined_functions(_form), do: []

  defp put_requirements(%{steps: %{expression: source}} = drill, prelude, withheld) do
    own = prelude |> Enum.flat_map(&defined_functions/1) |> Keyword.keys()
    code = Macro.prewalk(Source.quoted(source, ""), &unpipe/1)

    mentions =
      for {name, meta, [first | _] = arguments} when name in @steps_taking_nodes <-
            Macro.prewalker(code),
          name not in own,
          {name, length(arguments)} not in withheld,
          node when is_atom(node) <-
            List.flatten(if name in [:cut, :cut_link], do: arguments, else: [first]),
          do: %{node: Atom.to_string(node), line: meta[:line]}

    clock? = Enum.any?(Macro.prewalker([code, prelude]), &match?({:shift_clock, _, _}, &1))
    %{drill | steps: Map.merge(drill.steps, %{mentions: mentions, shiftsClock: clock?})}
  end

  defp put_requirements(drill, _prelude, _withheld), do: drill

  defp unpipe({:|>, _, [first, {name, meta, rest}]}) when is_list(rest),
    do: {name, meta, [first | rest]}

  defp unpipe(other), do: other

  @doc "Rewords the compiler's error for a local call that nothing defines."
  @spec explain_compile_error(String.t()) :: String.t()
  def explain_compile_error(error) do
    case Regex.run(~r/^undefined function (\S+)/, error) do
      [_, step] when step in ["cut_link/2", "cut_link/3", "restart/2"] ->
        "In a file with `import` or `use`, #{step} needs `version 6` at the top."

      [_, function] ->
        "#{function} is neither a step nor a function of this file. The steps are on, cut, " <>
          "cut_link, heal, kill, stop, restart, freeze, thaw, shift_clock and wait_until."

      nil ->
        error
    end
  end

  @doc ~s(Reads `1_500`, `"-90s"` or `[minutes: 2]`. Returns nil for anything else.)
  @spec milliseconds(term) :: integer | nil
  def milliseconds(ms) when is_integer(ms) and abs(ms) < 1.0e15, do: ms

  def milliseconds(text) when is_binary(text) do
    if text =~ ~r/\A[+-]?\d{1,9}(\.\d{1,9})?(ms|s|m|h)\z/ do
      {number, unit} = Float.parse(text)
      ceil(number * @unit_ms[unit])
    end
  end

  def milliseconds([{unit, count}]) when is_integer(count) do
    Enum.find_value(@keyword_unit_ms, fn {name, ms} ->
      if unit in [name, :"#{name}s"], do: milliseconds(count * ms)
    end)
  end

  def milliseconds(_other), do: nil
end
