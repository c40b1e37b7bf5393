defmodule Netsplit.Explore.Arguments do
  @moduledoc """
  Generates arguments for a function, as Elixir source, from its patterns, guards, typespec and
  parameter names. One parameter is the key, which selects the process to address. The others vary
  with the counter `i`.
  """

  alias Netsplit.Drill.Places
  alias Netsplit.Explore.Modules

  @max_candidates 12
  @max_type_depth 3
  @quantity_names ~w(n x y count size amount quantity qty cents price points score by delta index
                 number limit max min rows columns width height total level position seats)
  @guard_types %{
    is_integer: :integer,
    is_number: :integer,
    is_float: :float,
    is_binary: :binary,
    is_bitstring: :binary,
    is_atom: :atom,
    is_boolean: :boolean,
    is_list: :list,
    is_map: :map,
    is_pid: :pid,
    is_function: :fun
  }

  @doc """
  Returns `{arguments, key}` candidates, most likely first. `keys` are the expressions that have
  identified a process so far.
  """
  @spec generate(mfa, [String.t()]) :: [{[String.t()], String.t() | nil}]
  def generate({module, name, arity}, keys) do
    %{heads: heads, attributes: attributes, defaults: defaults} = Modules.get(module)

    # With default arguments, only the full arity has the parameter names and the spec.
    {written, positions} = defaults[{name, arity}] || {arity, Enum.to_list(0..(arity - 1)//1)}
    given = fn all -> Enum.map(positions, &Enum.at(all, &1)) end
    types = given.(Enum.find_value(attributes, [], &spec_parameter_types(&1, {name, written})))

    for {patterns, guards} <-
          heads[{name, written}] || [{List.duplicate({:var, 0, :_}, written), []}] do
      patterns = given.(patterns)
      at = key_position(Enum.map(patterns, &variable_name/1))

      choices =
        Enum.with_index(patterns, fn pattern, index ->
          context = %{
            module: module,
            guards: guards,
            key?: index == at,
            keys: keys,
            name: variable_name(pattern),
            depth: @max_type_depth
          }

          pattern |> values_for_pattern(Enum.at(types, index), context) |> Enum.uniq()
        end)

      for {arguments, cost} <- combinations(choices),
          do: {{arguments, at && Enum.at(arguments, at)}, cost}
    end
    |> Enum.concat()
    |> List.keysort(1)
    |> Enum.map(&elem(&1, 0))
    |> Enum.uniq()
    |> Enum.take(@max_candidates)
  end

  defp spec_parameter_types({:spec, {function, [spec | _]}}, function),
    do: spec_parameter_types(spec)

  defp spec_parameter_types(_attribute, _function), do: nil
  defp spec_parameter_types({:type, _, :bounded_fun, [fun, _]}), do: spec_parameter_types(fun)
  defp spec_parameter_types({:type, _, :fun, [{:type, _, :product, types}, _]}), do: types

  defp key_position(names),
    do: Enum.find_index(names, &(not quantity?(&1) and &1 not in ~w(node opts options timeout)))

  defp quantity?(name), do: List.last(String.split(name, "_")) in @quantity_names

  defp variable_name({:var, _, name}),
    do: "#{name}" |> String.replace(~r/^_+|@.*/, "") |> Macro.underscore()

  defp variable_name({:match, _, left, right}),
    do: with("" <- variable_name(left), do: variable_name(right))

  defp variable_name(_pattern), do: ""

  defp combinations([]), do: [{[], 0}]

  defp combinations([choices | rest]) do
    tails = combinations(rest)

    all =
      for {choice, rank} <- Enum.with_index(choices),
          {tail, cost} <- tails,
          do: {[choice | tail], cost + rank}

    all |> List.keysort(1) |> Enum.take(@max_candidates)
  end

  defp join_combinations(choices, open, close),
    do:
      for(
        {items, _} <- Enum.take(combinations(choices), 4),
        do: open <> Enum.join(items, ", ") <> close
      )

  defp values_for_pattern({:match, _, {:var, _, _}, inner}, type, context),
    do: values_for_pattern(inner, type, context)

  defp values_for_pattern({:match, _, inner, _}, type, context),
    do: values_for_pattern(inner, type, context)

  defp values_for_pattern({:var, _, var} = form, type, context) do
    context = %{context | name: variable_name(form)}

    with [] <- values_from_guards(context.guards, var, context),
         do: values_for_type(type, context)
  end

  defp values_for_pattern({:tuple, _, items}, _type, context),
    do: join_combinations(Enum.map(items, &values_for_pattern(&1, nil, context)), "{", "}")

  defp values_for_pattern({:cons, _, head, _}, _type, context),
    do: join_combinations([values_for_pattern(head, nil, context)], "[", "]")

  defp values_for_pattern({:map, _, fields}, _type, context) do
    map_values(
      for({_, _, key, value} <- fields, do: {key, value}),
      &values_for_pattern(&1, nil, &2),
      context
    )
  end

  defp values_for_pattern(literal, _type, context),
    do: with([] <- literal_source(literal), do: sample_values(:binary, context))

  defp literal_source(form) do
    [inspect(:erl_parse.normalise(form), limit: :infinity, printable_limit: :infinity)]
  rescue
    _ -> []
  end

  defp values_from_guards({:call, _, {:remote, _, _, test}, arguments}, var, context),
    do: values_from_guards({:call, 0, test, arguments}, var, context)

  defp values_from_guards({:call, _, {:atom, _, test}, [{:var, _, var} | _]}, var, context)
       when is_map_key(@guard_types, test),
       do: sample_values(@guard_types[test], context)

  defp values_from_guards({:op, _, operator, {:var, _, var}, value}, var, _context)
       when operator in [:"=:=", :==, :>=],
       do: literal_source(value)

  defp values_from_guards({:op, _, operator, {:var, _, var}, _}, var, context)
       when operator in [:>, :<, :"=<"],
       do: sample_values(:integer, context)

  defp values_from_guards({:op, _, _, left, right}, var, context),
    do: values_from_guards([left, right], var, context)

  defp values_from_guards(guards, var, context) when is_list(guards),
    do: Enum.flat_map(guards, &values_from_guards(&1, var, context))

  defp values_from_guards(_guard, _var, _context), do: []

  defp values_for_type(_type, %{depth: 0} = context), do: sample_values(:binary, context)
  defp values_for_type({:ann_type, _, [_, type]}, context), do: values_for_type(type, context)

  defp values_for_type({kind, _, _} = literal, _context) when kind in [:atom, :integer],
    do: literal_source(literal)

  defp values_for_type({:type, _, :range, [first, _]}, _context), do: literal_source(first)

  defp values_for_type({:type, _, :union, types}, context),
    do: types |> Enum.flat_map(&values_for_type(&1, context)) |> Enum.sort_by(&(&1 == "nil"))

  defp values_for_type({:type, _, :tuple, [_ | _] = types}, context),
    do: join_combinations(Enum.map(types, &values_for_type(&1, context)), "{", "}")

  defp values_for_type({:type, _, kind, [item]}, %{name: name} = context)
       when kind in [:list, :nonempty_list] and name != "opts",
       do: join_combinations([values_for_type(item, context)], "[", "]") ++ ["[]"]

  defp values_for_type({:type, _, :map, [_ | _] = fields}, context),
    do:
      map_values(
        for({_, _, _, [{:atom, _, _} = key, value]} <- fields, do: {key, value}),
        &values_for_type/2,
        context
      )

  defp values_for_type({:type, _, kind, _}, context)
       when kind in [:pos_integer, :non_neg_integer, :number],
       do: sample_values(:integer, context)

  defp values_for_type({:type, _, kind, _}, context), do: sample_values(kind, context)

  defp values_for_type({:user_type, _, name, _}, context),
    do:
      values_for_type(type_definition(context.module, name), %{context | depth: context.depth - 1})

  defp values_for_type({:remote_type, _, [{_, _, module}, {_, _, name}, _]}, context) do
    if Places.user_module?(module),
      do: values_for_type({:user_type, 0, name, []}, %{context | module: module}),
      else: sample_values(if(name == :keyword, do: Keyword, else: module), context)
  end

  defp values_for_type(_unknown, context), do: sample_values(:any, context)

  defp type_definition(module, name),
    do: List.first(for {_, {^name, type, _}} <- Modules.get(module).attributes, do: type)

  defp map_values(fields, value, context) do
    case for {{:atom, _, :__struct__}, {:atom, _, module}} <- fields, do: module do
      [module] ->
        if Places.user_module?(module),
          do: struct_values(module, context),
          else: sample_values(module, context)

      [] when fields == [] ->
        sample_values(:map, context)

      [] ->
        pairs =
          for {key, field} <- fields, text <- literal_source(key) do
            name = String.replace(text, [":", "\""], "")
            Enum.map(value.(field, %{context | name: name, keys: []}), &"#{text} => #{&1}")
          end

        join_combinations(pairs, "%{", "}")
    end
  end

  # Emit `struct/2` instead of a literal, so that it compiles in a version with different fields.
  defp struct_values(module, context) do
    types =
      with {:type, _, :map, [_ | _] = fields} <- type_definition(module, :t),
           do: fields,
           else: (_ -> [])

    types = for {_, _, _, [{:atom, _, name}, type]} <- types, into: %{}, do: {name, type}
    inner = %{context | module: module, keys: [], depth: max(context.depth - 1, 0)}

    fields =
      for {name, nil} <- Enum.sort(Map.to_list(module.__struct__())),
          value <-
            Enum.take(
              values_for_type(types[name] || column_type(module, name), %{inner | name: "#{name}"}),
              1
            ),
          do: {name, ", #{Macro.inspect_atom(:key, name)} #{value}"}

    for(true <- [context.key? and "started" in context.keys], do: "started") ++
      for some <- [fields, Keyword.take(fields, [:id, :name])],
          do: "struct(#{inspect(module)}#{Keyword.values(some)})"
  end

  defp column_type(module, name) do
    kinds = %{
      id: :integer,
      string: :binary,
      binary_id: Ecto.UUID,
      decimal: Decimal,
      date: Date,
      utc_datetime: DateTime,
      naive_datetime: NaiveDateTime
    }

    type = function_exported?(module, :__schema__, 2) && module.__schema__(:type, name)
    {:type, 0, Map.get(kinds, type, type), []}
  end

  # For the key parameter, first try results of start calls and earlier keys of the same type.
  defp sample_values(kind, %{key?: true, keys: [_ | _] = keys} = context) do
    fresh = sample_values(kind, %{context | keys: []})
    Enum.filter(keys, &(&1 =~ "started" or &1 in fresh)) ++ fresh
  end

  defp sample_values(kind, context) when kind in [:binary, String], do: [sample_string(context)]
  defp sample_values(:atom, context), do: [":" <> sample_string(context)]
  defp sample_values(:integer, %{name: name}) when name in ~w(timeout ttl ms), do: ["600_000"]

  defp sample_values(:integer, %{key?: key?, name: name}),
    do: [if(key? and not quantity?(name), do: "key", else: "i")]

  defp sample_values(:float, _context), do: ["i / 1"]
  defp sample_values(:boolean, _context), do: ["true", "false"]
  defp sample_values(:node, _context), do: ["Enum.min(Node.list(), fn -> node() end)"]
  defp sample_values(:list, %{name: name}) when name in ~w(opts options), do: ["[]"]
  defp sample_values(:list, context), do: ["[#{sample_string(context)}]", "[]"]
  defp sample_values(Keyword, _context), do: ["[]"]

  defp sample_values(:map, context),
    do: ["%{id: #{sample_string(context)}, name: #{sample_string(context)}}", "%{}"]

  defp sample_values(:pid, _context), do: ["self()"]
  defp sample_values(:fun, _context), do: ["&Function.identity/1", "&Node.self/0"]

  defp sample_values(Ecto.UUID, _context),
    do: [~S("00000000-0000-4000-8000-#{100_000_000_000 + key}")]

  defp sample_values(Decimal, _context), do: ["Decimal.new(i)"]
  defp sample_values(Date, _context), do: ["~D[2100-01-01]"]
  defp sample_values(DateTime, _context), do: ["~U[2100-01-01 00:00:00Z]"]
  defp sample_values(NaiveDateTime, _context), do: ["~N[2100-01-01 00:00:00]"]

  defp sample_values(_unknown, %{name: name} = context) do
    kinds =
      cond do
        name in ~w(opts options) -> [:list]
        name in ~w(attrs params meta metadata) -> [:map, :list]
        name in ~w(fun func callback) -> [:fun]
        name =~ ~r/(^|_)node$/ -> [:node]
        name =~ ~r/(^|_)pid$/ -> [:pid]
        quantity?(name) or name in ~w(timeout ttl ms) -> [:integer, :binary]
        true -> [:binary, :integer, :map, :atom, :list]
      end

    server = if name in ~w(server pid), do: [inspect(context.module)], else: []

    server ++
      structs_for_parameter_name(context) ++ Enum.flat_map(kinds, &sample_values(&1, context))
  end

  defp structs_for_parameter_name(%{name: name, depth: depth} = context) do
    for module <- Modules.user_modules(),
        depth == @max_type_depth and
          String.ends_with?(inspect(module), "." <> Macro.camelize(name)),
        exports = Modules.get(module).exports,
        # Skip servers: their struct is their state, and a parameter named after one is usually
        # its key.
        {:__struct__, 0} in exports and {:init, 1} not in exports,
        value <- struct_values(module, context),
        do: value
  end

  defp sample_string(%{name: "email"}), do: ~S("user#{key}x#{i}@example.com")
  defp sample_string(%{key?: true}), do: ~S("K#{key}")
  defp sample_string(_context), do: ~S("V#{key}x#{i}")
end
