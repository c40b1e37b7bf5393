defmodule Netsplit.Drill.Script.Watch do
  @moduledoc """
  Instruments the steps and the functions of a drill file. The operands of each test go through
  `Netsplit.Drill.Script.Operands`, and calls through `Netsplit.Drill.Script.Outside`.

  It expands one level at a time, so that aliases and imports are known. Patterns, guards and the
  arguments of other macros, such as a query, stay as written.
  """

  alias Netsplit.Drill.Script
  alias Netsplit.Drill.Script.{Operands, Origin, Outside}
  alias Netsplit.Drill.Text
  alias Netsplit.Source.Modules

  @typedoc "`judged` is true for code whose value decides an assertion."
  @type scope :: [known: Origin.known(), judged: boolean]

  @binary_tests for {test, module, names} <- [
                      {:equal, Kernel, [:==, :!=, :===, :!==]},
                      {:order, Kernel, [:<, :>, :<=, :>=]},
                      {:single, Kernel, [:=~]},
                      {:in, Kernel, [:in]},
                      {:differ, Kernel, [:--]},
                      {:has, Kernel, [:is_map_key]},
                      {:has, Enum, [:member?]},
                      {:has, MapSet, [:member?]},
                      {:has, Map, [:has_key?]},
                      {:single, Script.Macros, [:assert_in_delta, :refute_in_delta]}
                    ],
                    name <- names,
                    into: %{},
                    do: {{module, name}, test}

  @type_tests ~w(is_nil is_atom is_boolean is_binary is_bitstring is_integer is_float is_number
                 is_pid is_port is_reference is_tuple is_map is_struct is_exception is_function)a
  @truth_tests [:!, :not, :&&, :||, :and, :or, :if, :unless]
  @containers [:__block__, :{}, :%{}, :%, :|, :fn, :for, :with, :try, :receive, :<<>>]
  @receives [:assert_receive, :assert_received, :refute_receive, :refute_received]

  @spec watch(Macro.t(), scope) :: Macro.t()
  defmacro watch(code, scope), do: instrument(code, scope, __CALLER__)

  @doc "Marks code to be instrumented when it is compiled."
  @spec wrap(Macro.t(), scope) :: Macro.t()
  def wrap(list, scope) when is_list(list), do: Enum.map(list, &wrap(&1, scope))
  def wrap({left, right}, scope), do: {wrap(left, scope), wrap(right, scope)}

  def wrap({kind, meta, [pattern, code]}, scope) when kind in [:->, :<-],
    do: {kind, meta, [pattern, wrap(code, scope)]}

  def wrap({:"::", meta, [code, type]}, scope), do: {:"::", meta, [wrap(code, scope), type]}

  def wrap({kind, meta, parts}, scope) when kind in @containers and is_list(parts),
    do: {kind, meta, wrap(parts, scope)}

  def wrap({:&, _, [index]} = code, _scope) when is_integer(index), do: code

  def wrap({kind, _, _} = code, _scope)
      when kind in [:__aliases__, :@, :unquote, :unquote_splicing],
      do: code

  def wrap({_, meta, arguments} = code, scope) when is_list(arguments),
    do: call(__MODULE__, :watch, [code, scope], meta)

  def wrap(leaf, _scope), do: leaf

  @doc "Instruments the top of wrapped code now if it keeps its form, so that ExUnit can explain it."
  @spec open(Macro.t(), Macro.Env.t()) :: Macro.t()
  def open({{:., _, [__MODULE__, :watch]}, _, [{form, _, _} = code, scope]} = wrapped, env) do
    case instrument(code, scope, env) do
      {^form, _, _} = opened -> opened
      _other -> wrapped
    end
  end

  def open(code, _env), do: code

  @doc "Returns instrumented code as the user wrote it."
  @spec written(Macro.t()) :: Macro.t()
  def written(code) do
    Macro.postwalk(code, fn
      {{:., _, [module, _]}, _, [code | _]} when module in [__MODULE__, Operands, Script] -> code
      other -> captured_argument(other) || other
    end)
  end

  # Within a capture, the compiler has replaced `&1` with a variable: `x1` in Elixir 1.14.
  defp captured_argument({name, meta, context}) when is_atom(name) and is_atom(context) do
    case {Atom.to_string(name), context, meta[:capture]} do
      {_, _, position} when is_integer(position) -> {:&, [], [position]}
      {"x" <> position, :elixir_fn, _} -> {:&, [], [String.to_integer(position)]}
      _ -> nil
    end
  end

  defp captured_argument(_code), do: nil

  defp instrument({:|>, _, [first, next]}, scope, env),
    do: instrument(Macro.pipe(first, next, 0), scope, env)

  defp instrument({:=, meta, [pattern, value]} = code, scope, env),
    do: {:=, meta, [pattern, matched(value, [pattern], code, scope, env)]}

  defp instrument({:case, meta, [value, [do: clauses]]}, scope, env) when is_list(clauses) do
    patterns = for {:->, _, [[pattern], _]} <- clauses, do: pattern
    value = matched(value, patterns, {:case, meta, [value]}, scope, env)
    {:case, meta, [value, [do: wrap(clauses, scope)]]}
  end

  defp instrument({:cond, meta, [[do: clauses]]}, scope, _env) when is_list(clauses) do
    clauses = Enum.map(clauses, &with({:->, at, parts} <- &1, do: {:->, at, wrap(parts, scope)}))
    {:cond, meta, [[do: clauses]]}
  end

  defp instrument({:&, _, [{:/, _, [{callee, meta, none}, arity]}]} = code, scope, env)
       when is_integer(arity) and none in [nil, []] do
    arguments = for index <- 1..arity//1, do: Macro.var(:"arg#{index}", __MODULE__)
    {module, name} = resolve(callee, arity, env)
    body = wrap({callee, Keyword.take(meta, [:line]), arguments}, scope)

    if Outside.watches?(module, name),
      do: if_outside({:fn, meta, [{:->, meta, [arguments, body]}]}, code),
      else: code
  end

  defp instrument({:&, meta, [body]}, scope, _env), do: {:&, meta, [wrap(body, scope)]}

  defp instrument({{:., at, [function]}, meta, arguments}, scope, _env),
    do: {{:., at, [wrap(function, scope)]}, meta, wrap(arguments, scope)}

  defp instrument({callee, _, arguments} = code, scope, env) do
    if is_atom(callee) and Macro.special_form?(callee, length(arguments)),
      do: code,
      else: instrument_call(resolve(callee, length(arguments), env), code, scope, env)
  end

  defp instrument_call(target, {callee, meta, [left, right | rest]} = code, scope, env)
       when is_map_key(@binary_tests, target) do
    site = site(code, [left, right], scope, env)
    test = @binary_tests[target]
    left = call(Operands, :operand, [wrap(left, inner(scope)), :left, test, site], meta)
    right = call(Operands, :operand, [wrap(right, inner(scope)), :right, test, site], meta)
    {callee, meta, [left, right | wrap(rest, scope)]}
  end

  defp instrument_call({Kernel, :match?}, {callee, meta, [pattern, value]} = code, scope, env) do
    value = matched(value, [pattern], code, scope, env)
    {callee, meta, [pattern, call(Operands, :subject, [value, text(code)], meta)]}
  end

  defp instrument_call({Kernel, name}, {callee, meta, [value | rest]} = code, scope, env)
       when name in @truth_tests or name in @type_tests do
    test =
      if name in @truth_tests,
        do: :truth,
        else: {:holds, quote(do: fn x -> Kernel.unquote(name)(x) end)}

    site = site(code, [value, nil], scope, env)

    # Outside an assertion, `previous && …` asks whether there are answers, and `on(…) && …` may
    # only put two steps in order.
    value =
      cond do
        scope[:judged] ->
          against(value, test, nil, site, scope)

        Origin.of(value, scope[:known]) ->
          against(value, test, nil, Keyword.put(site, :origins, [nil, nil]), scope)

        true ->
          wrap(value, scope)
      end

    {callee, meta, [value | wrap(rest, scope)]}
  end

  defp instrument_call({Script.Macros, name}, {callee, meta, arguments}, scope, _env)
       when name not in @receives do
    scope = Keyword.put(scope, :judged, name in [:assert, :refute, :wait_until])
    watched = wrap(arguments, scope)

    if scope[:judged] and is_tuple(hd(arguments)) and
         Origin.of(hd(arguments), scope[:known]) == :list,
       do: {callee, meta, List.update_at(watched, 0, &call(Operands, :each, [&1], meta))},
       else: {callee, meta, watched}
  end

  defp instrument_call({module, name}, {callee, meta, arguments} = code, scope, env) do
    watched = wrap(arguments, inner(scope))

    cond do
      module == Kernel and name in [:then, :tap, :<>, :to_string] ->
        {callee, meta, wrap(arguments, scope)}

      macro?(module, name, length(arguments), env) ->
        if Modules.from_file?(module), do: wrap(Macro.expand_once(code, env), scope), else: code

      not is_atom(module) and meta[:no_parens] ->
        {{:., meta, [wrap(module, inner(scope)), name]}, meta, []}

      Outside.watches?(module, name) ->
        outside_call({module, name}, code, watched, env)

      true ->
        {callee, meta, watched}
    end
  end

  # The arguments are evaluated before the branch, so that their code is there only once, and the
  # variables that they bind outlive the call.
  defp outside_call({module, name}, {callee, meta, _} = code, arguments, env) do
    variables = Macro.generate_unique_arguments(length(arguments), __MODULE__)
    checked = call(Outside, :call, [module, name, variables, place(code, env)], meta)

    quote do
      unquote(variables) = unquote(arguments)
      unquote(if_outside(checked, {callee, meta, variables}))
    end
  end

  defp if_outside(outside, on_node) do
    quote do
      case unquote(Outside).here?() do
        true -> unquote(outside)
        false -> unquote(on_node)
      end
    end
  end

  # The module is nil for a local call, and code if it is known only at run time.
  defp resolve({:., _, [{kind, _, _} = module, name]}, _arity, env)
       when kind in [:__aliases__, :__MODULE__],
       do: {Macro.expand(module, env), name}

  defp resolve({:., _, [module, name]}, _arity, _env), do: {module, name}

  defp resolve(name, arity, env) do
    case is_atom(name) && Macro.Env.lookup_import(env, {name, arity}) do
      [{_kind, module} | _] -> {module, name}
      _local -> {nil, name}
    end
  end

  defp macro?(nil, name, arity, env),
    do:
      not is_atom(name) or
        Enum.any?([:defmacro, :defmacrop], &Module.defines?(env.module, {name, arity}, &1))

  defp macro?(module, name, arity, _env),
    do: is_atom(module) and macro_exported?(module, name, arity)

  # A guard on a bare variable is a test of the whole value.
  defp matched(
         value,
         [{:when, _, [{_, _, nil} = variable, {test, _, [_ | _] = operands}]}],
         code,
         scope,
         env
       )
       when test in @type_tests or test in [:<, :>, :<=, :>=, :in] do
    if match?({name, _, nil} when name == elem(variable, 0), hd(operands)),
      do: against(value, :single, nil, site(code, [value, nil], scope, env), scope),
      else: wrap(value, scope)
  end

  defp matched(value, patterns, code, scope, env) do
    site = fn -> site(code, [value, nil], scope, env) end

    case Enum.reject(Enum.map(patterns, &sample/1), &(&1 == Operands.any())) do
      [] -> wrap(value, scope)
      [sample] -> against(value, :equal, sample, site.(), scope)
      samples -> against(value, :in, samples, site.(), scope)
    end
  end

  # Code that builds a value in the shape of a pattern.
  defp sample({:^, _, [variable]}), do: variable
  defp sample({:@, _, _} = attribute), do: attribute
  defp sample({:__aliases__, _, _} = module), do: module
  defp sample({:=, _, [{_, _, nil}, pattern]}), do: sample(pattern)
  defp sample({kind, _, [pattern, _]}) when kind in [:when, :=, :<>], do: sample(pattern)
  defp sample({:%, _, [_struct, map]}), do: sample(map)
  defp sample({:<<>>, _, _}), do: ""
  defp sample({:-, _, [number]}) when is_number(number), do: -number
  defp sample({kind, meta, parts}) when kind in [:{}, :%{}, :|], do: {kind, meta, sample(parts)}
  defp sample({_, _, _}), do: Operands.any()
  defp sample({left, right}), do: {sample(left), sample(right)}
  defp sample(list) when is_list(list), do: Enum.map(list, &sample/1)
  defp sample(literal), do: literal

  defp against(value, test, other, site, scope),
    do: call(Operands, :against, [wrap(value, scope), test, other, site], site)

  defp inner(scope), do: Keyword.put(scope, :judged, false)

  defp site(code, operands, scope, env) do
    origins = Enum.map(operands, &Origin.of(&1, scope[:known]))
    place(code, env) ++ [origins: origins, judged: scope[:judged], spelling: spelling(code)]
  end

  defp place({_, meta, _} = code, env),
    do: [
      line: meta[:line] || env.line,
      text: text(code),
      in_function: env.function != {:__drill__, 0}
    ]

  # The same test inside its `on`.
  defp spelling({:=, meta, operands}), do: spelling({:match?, meta, operands})
  defp spelling({kind, _, _}) when kind in [:case, :if, :unless], do: nil

  defp spelling({callee, meta, operands}) do
    case Enum.filter(operands, &match?({:on, _, [_, _ | _]}, &1)) do
      [{:on, at, [nodes, code | options]} = step] when not is_list(code) ->
        test = {callee, meta, Enum.map(operands, &if(&1 == step, do: code, else: &1))}
        text({:on, at, [nodes, test | options]})

      _other ->
        nil
    end
  end

  defp text(code), do: code |> written() |> Macro.to_string() |> Text.one_line()

  defp call(module, name, arguments, meta) do
    at = Keyword.take(meta, [:line])
    {{:., at, [module, name]}, at, arguments}
  end
end
