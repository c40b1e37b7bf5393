defmodule Netsplit.Drill.DrillFile do
  @moduledoc "Reads a `.drill.exs` file without running any of it. Versions 1 to 6 are one language."

  import Netsplit.Source, only: [forms: 1, invalid: 2, line: 1, source: 2, within?: 2]

  alias Netsplit.Drill.Script.Syntax

  @latest_format_version 6
  @call_roles [:start, :change, :read, :remove]
  @code_keys [:setup, :write, :observe, :put, :get]
  @store_keys [:put, :get, :consistency]
  @invariant_kinds %{at_most_one: "at-most-one", always: "always", eventually: "eventually"}

  @doc """
  Parses a drill file. `scenarios` are the valid scenario names, and `limits` are the bounds that
  also apply to the CLI flags.
  """
  @spec parse(%{text: String.t(), scenarios: [String.t()], limits: map}) :: map
  def parse(%{text: text, scenarios: scenarios, limits: limits}) do
    limits = Map.put(limits, :names, scenarios)

    text
    |> Netsplit.Source.parse_file(
      @latest_format_version,
      &parse_drill(&1, Map.put(limits, :version, &2))
    )
    |> Syntax.import_steps()
  end

  defp parse_drill({:drill, _, [name, [do: body]]} = form, limits) when is_binary(name) do
    start = %{name: name, line: line(form), invariants: []}
    drill = Enum.reduce(forms(body), start, &add_statement(&2, &1, form, limits))
    statement = fn key -> Enum.find(forms(body), &(elem(&1, 0) == key)) end

    store_key = Enum.find(@store_keys, &drill[&1])

    cond do
      store_key && !(drill[:put] && drill[:get]) ->
        invalid(statement.(store_key), "a check of consistency needs both `put` and `get`")

      drill[:write] && !drill[:observe] ->
        invalid(
          statement.(:write),
          "`write` needs `observe`, which returns the stored values of `i`"
        )

      drill[:split] && drill[:nodes] && Enum.sum(drill.split) != drill.nodes ->
        invalid(
          statement.(:split),
          "the sides of `split` must add up to `nodes`, which is #{drill.nodes}"
        )

      drill[:nodes] && length(drill[:node_names] || []) > drill.nodes ->
        invalid(statement.(:nodes), "the drill names more than #{drill.nodes} nodes. Change one.")

      true ->
        drill
    end
  end

  defp parse_drill(form, _limits),
    do:
      invalid(
        form,
        ~s(expected `drill "NAME" do … end`, `alias`, `import`, `require`, `def` or `defmodule`)
      )

  defp add_statement(drill, {:nodes, meta, [names]}, drill_form, limits)
       when is_list(names) or elem(names, 0) == :sigil_w,
       do: add_statement(drill, {:node_names, meta, [names]}, drill_form, limits)

  defp add_statement(drill, {role, _, arguments} = form, _, limits) when role in @call_roles do
    {code, options} =
      case arguments do
        [code] ->
          {code, %{}}

        [code, [only: only]] when only in [:old, :new] ->
          {code, %{only: only}}

        [[only: only], [do: code]] when only in [:old, :new] ->
          {code, %{only: only}}

        _ ->
          invalid(
            form,
            "`#{role}` takes one expression, and optionally `only: :old` or `only: :new`"
          )
      end

    calls = drill[:calls] || []

    if length(calls) >= limits.workload.most,
      do: invalid(form, "a workload has at most #{limits.workload.most} calls. Split the drill.")

    if Enum.any?(Macro.prewalker(code), &match?({:started, _, nil}, &1)) and
         not Enum.any?(calls, &(&1.role == :start)),
       do:
         invalid(
           form,
           "`started` is the result of the last `start` above, and there is none. Add one."
         )

    Map.put(
      drill,
      :calls,
      calls ++ [Map.merge(options, %{role: role, expression: expression_source(code, form)})]
    )
  end

  defp add_statement(drill, {key, _, [name, code]} = form, _, limits)
       when is_map_key(@invariant_kinds, key) and is_binary(name),
       do: add_invariant(drill, @invariant_kinds[key], name, code, form, limits)

  defp add_statement(drill, {:unique_name, _, [name]} = form, _, limits),
    do: add_invariant(drill, "unique-name", Macro.to_string(name), name, form, limits)

  defp add_statement(drill, {key, _, _} = form, _, limits) when is_atom(key) do
    value = parse_value(form, limits) || invalid(form, usage_message(key, limits))
    if is_map_key(drill, key), do: invalid(form, "`#{key}` is given twice")
    Map.put(drill, key, value)
  end

  defp add_statement(_drill, {_, _, _} = form, _, limits),
    do: invalid(form, usage_message(:unknown, limits))

  defp add_statement(_drill, _literal, drill_form, limits),
    do: invalid(drill_form, usage_message(:unknown, limits))

  defp add_invariant(drill, kind, name, code, form, %{invariants: %{most: most}}) do
    if length(drill.invariants) >= most,
      do: invalid(form, "a drill has at most #{most} invariants. Split it.")

    if Enum.any?(drill.invariants, &(&1.name == name)),
      do: invalid(form, "another invariant of this drill has the same name. Rename one.")

    invariant = %{
      kind: kind,
      name: name,
      expression: %{expression_source(code, form) | line: line(form)}
    }

    %{drill | invariants: drill.invariants ++ [invariant]}
  end

  defp expression_source([do: code], form), do: source(code, line(form))
  defp expression_source(code, form), do: source(code, line(form))

  defp parse_value({key, _, [code]} = form, _limits) when key in @code_keys,
    do: expression_source(code, form)

  defp parse_value({:consistency, _, [level]}, _limits) when level in [:linearizable, :eventual],
    do: level

  defp parse_value({:nodes, _, [count]}, limits),
    do: if(within?(count, limits.drillNodes), do: count)

  defp parse_value({:keys, _, [count]}, limits), do: if(within?(count, limits.keys), do: count)
  defp parse_value({:from, _, [ref]}, _limits) when is_binary(ref) and ref != "", do: ref

  defp parse_value({:repeat, _, [count]}, limits),
    do: if(within?(count, limits.repeat), do: count)

  defp parse_value({:split, _, [[_, _ | _] = sides]}, limits) do
    if Enum.all?(sides, &(is_integer(&1) and &1 > 0)) and
         within?(Enum.sum(sides), limits.drillNodes),
       do: sides
  end

  defp parse_value({:scenarios, _, [[_ | _] = names]}, limits) do
    names = for name <- names, do: is_atom(name) && String.replace(Atom.to_string(name), "_", "-")

    if within?(length(names), limits.scenarios) and Enum.all?(names, &(&1 in limits.names)),
      do: names
  end

  defp parse_value({:settle, _, [text]}, limits) when is_binary(text),
    do: parse_duration(text, limits)

  defp parse_value({:steps, _, [[do: body]]} = form, limits),
    do: Syntax.read(body, line(form), limits.version)

  defp parse_value({:steps, _, [[timeout: timeout], [do: body]]} = form, limits) do
    if ms = parse_duration(timeout, limits),
      do: Map.put(Syntax.read(body, line(form), limits.version), :timeoutMs, ms)
  end

  defp parse_value({:accept_unavailable, _, [reason]}, _limits) when is_binary(reason),
    do: if(String.trim(reason) != "", do: String.trim(reason))

  defp parse_value({:node_names, meta, [{:sigil_w, _, [{:<<>>, _, [text]}, _]}]}, limits)
       when is_binary(text),
       do: parse_value({:node_names, meta, [String.split(text)]}, limits)

  defp parse_value({:node_names, _, [[_ | _] = given]}, limits) do
    names = Enum.map(given, &node_name/1)

    if Enum.all?(names) and names == Enum.uniq(names) and length(names) <= limits.drillNodes.most and
         match?([_], Enum.uniq_by(names, &String.contains?(&1, "."))),
       do: names
  end

  defp parse_value({:console_name, _, [name]}, _limits) when is_binary(name),
    do: if(node_name(name), do: name)

  defp parse_value(_form, _limits), do: nil

  defp parse_duration(given, limits) do
    ms = Syntax.milliseconds(given)
    if within?(ms, limits.duration) and ms > 0, do: ms
  end

  defp node_name(name) when is_atom(name), do: node_name(Atom.to_string(name))

  defp node_name(name) do
    if is_binary(name) and name =~ ~r/\A\w[\w-]{0,99}(@[\w.-]{1,100})?\z/ do
      if name =~ "@", do: name, else: name <> "@127.0.0.1"
    end
  end

  defp usage_message(:steps, _),
    do: ~s(`steps` takes a `do` block, and optionally `timeout: "5m"`)

  defp usage_message(:accept_unavailable, _),
    do: "`accept_unavailable` takes the reason, as a string"

  defp usage_message(:node_names, limits) do
    ~s(expected up to #{limits.drillNodes.most} different node names, such as ["one@127.0.0.1", ) <>
      ~s("two@127.0.0.1"], with a dot in every host or in none)
  end

  defp usage_message(key, _) when key in @code_keys,
    do: "`#{key}` takes one expression or a `do` block"

  defp usage_message(:consistency, _), do: "`consistency` takes :linearizable or :eventual"
  defp usage_message(:nodes, limits), do: range_message(:nodes, limits.drillNodes)
  defp usage_message(:keys, limits), do: range_message(:keys, limits.keys)
  defp usage_message(:from, _), do: ~s(`from` takes a git ref, such as "origin/main")
  defp usage_message(:repeat, limits), do: range_message(:repeat, limits.repeat)

  defp usage_message(:settle, %{duration: %{most: ms}}),
    do: ~s|`settle` takes a duration of up to #{div(ms, :timer.hours(1))}h, such as "30s" or "2m"|

  defp usage_message(:unique_name, _), do: "`unique_name` takes one cluster-wide name"

  defp usage_message(:console_name, _),
    do: ~s(`console_name` takes a node name such as "debug" or "debug@127.0.0.1")

  defp usage_message(:split, limits),
    do:
      "`split` takes the sizes of two or more sides, such as [3, 2], with at most #{limits.drillNodes.most} nodes in all"

  defp usage_message(:scenarios, limits) do
    "`scenarios` takes a list of " <>
      Enum.map_join(limits.names, ", ", &":#{String.replace(&1, "-", "_")}") <>
      ", with at most #{limits.scenarios.most} items"
  end

  defp usage_message(key, _) when is_map_key(@invariant_kinds, key),
    do: ~s(`#{key}` takes a name and an expression: #{key} "NAME", EXPRESSION)

  defp usage_message(_key, _) do
    "expected nodes, split, scenarios, repeat, settle, console_name, setup, write, observe, " <>
      "steps, node_names, accept_unavailable, put, get, consistency, " <>
      "from, keys, start, change, read, remove, at_most_one, always, eventually or unique_name"
  end

  defp range_message(key, limit), do: "`#{key}` is a number from #{limit.least} to #{limit.most}"
end
