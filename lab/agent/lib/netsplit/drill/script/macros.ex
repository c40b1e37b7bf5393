defmodule Netsplit.Drill.Script.Macros do
  @moduledoc """
  The steps and assertions that a drill file imports. They are macros to capture the line.
  """

  alias Netsplit.Drill.{Script, Text}
  alias Netsplit.Drill.Script.{Origin, Watch}

  @steps [nodes: 0, running_nodes: 0, node_name: 1, heal: 0, shift_clock: 2] ++
           [kill: 1, stop: 1, restart: 1, freeze: 1, thaw: 1] ++
           [cut_link: 1, cut_link: 2, cut_link: 3, restart: 2] ++
           for(arity <- 1..10, do: {:cut, arity})

  @assertions [assert: 1..2, refute: 1..2, flunk: 0..1, assert_raise: 2..3] ++
                [assert_in_delta: 3..4, refute_in_delta: 3..4] ++
                [assert_receive: 1..3, refute_receive: 1..3] ++
                [assert_received: 1..2, refute_received: 1..2] ++
                [catch_exit: 1..1, catch_error: 1..1, catch_throw: 1..1]

  for {name, arity} <- @steps, arguments = Macro.generate_arguments(arity, __MODULE__) do
    defmacro unquote(name)(unquote_splicing(arguments)),
      do: quote_step(unquote(name), unquote(arguments), __CALLER__)
  end

  for {name, arities} <- @assertions,
      arity <- arities,
      arguments = Macro.generate_arguments(arity, __MODULE__) do
    defmacro unquote(name)(unquote_splicing(arguments)),
      do: quote_assertion(unquote(name), unquote(arguments), __CALLER__)
  end

  defmacro on(nodes, code, options \\ []) do
    arguments = closure_arguments(code, options, __CALLER__)
    quote(do: Script.on(unquote(nodes), unquote_splicing(arguments)))
  end

  defmacro wait_until(code, options \\ [])

  defmacro wait_until(node, code)
           when is_atom(node) and node not in [nil, true, false] and code != [],
           do: quote(do: wait_until(on(unquote(node), unquote(code))))

  defmacro wait_until(code, options) do
    [closure | _] = arguments = closure_arguments(code, options, __CALLER__)

    with_node_check(
      quote(do: Script.wait_until(unquote_splicing(arguments))),
      closure,
      __CALLER__
    )
  end

  # Adds a runtime check for a forgotten `on`. A condition that uses no variable, helper or step
  # cannot depend on any node.
  defp with_node_check(check, condition, caller) do
    parts = Enum.to_list(Macro.prewalker(Watch.written(condition)))
    modules = for {:., _, [{:__aliases__, _, _} = module, _]} <- parts, do: module

    if modules == [] or Enum.any?(parts, &uses_script?(&1, caller)) do
      check
    else
      quote do
        Script.require_node(unquote(modules), unquote(quote_call_site(condition, caller)))
        unquote(check)
      end
    end
  end

  defp uses_script?({:&, _, _}, _caller), do: true

  defp uses_script?({name, _, arguments}, _caller) when is_atom(name) and is_list(arguments) do
    arity = length(arguments)

    not (Macro.special_form?(name, arity) or name == :-> or
           function_exported?(Kernel, name, arity) or macro_exported?(Kernel, name, arity))
  end

  defp uses_script?({name, _, nil}, caller), do: Macro.Env.has_var?(caller, {name, nil})
  defp uses_script?(_part, _caller), do: false

  # Returns `[closure, options, call_site]` as AST, for a step that takes an expression or a `do`
  # block.
  defp closure_arguments(first, second, caller) do
    {code, options} =
      cond do
        block?(second) ->
          {block_body(second), first}

        block?(first) ->
          {block_body(first), Keyword.drop(first, [:do, :rescue, :catch, :else, :after])}

        true ->
          {first, second}
      end

    [quote(do: fn -> unquote(code) end), options, quote_call_site(code, caller)]
  end

  defp block?(code), do: Keyword.keyword?(code) and Keyword.has_key?(code, :do)

  defp block_body(block) do
    case Keyword.take(block, [:do, :rescue, :catch, :else, :after]) do
      [do: code] -> code
      clauses -> {:try, [], [clauses]}
    end
  end

  defp quote_step(name, arguments, caller) do
    site = quote_call_site({name, [], arguments}, caller)
    quote(do: Script.step(unquote(name), unquote(arguments), unquote(site)))
  end

  defp quote_call_site({:fn, _, [{:->, _, [[], code]}]}, caller),
    do: quote_call_site(code, caller)

  defp quote_call_site(code, caller) do
    text = Enum.map_join(Netsplit.Source.forms(Watch.written(code)), "; ", &Macro.to_string/1)
    Macro.escape(%{line: caller.line, text: Text.one_line(text)})
  end

  defp quote_assertion(name, arguments, caller) do
    call = assertion_call(name, arguments, caller)
    parts = Enum.to_list(Macro.prewalker(Watch.written(arguments)))

    variables =
      for {name, _, nil} <- parts, Macro.Env.has_var?(caller, {name, nil}), uniq: true do
        {name, Macro.var(name, nil)}
      end

    # Showing variables on failure needs a `try`, but variables bound inside a `try` do not
    # outlive it.
    binds? = name not in [:assert, :refute] or Enum.any?(parts, &match?({:=, _, _}, &1))
    call = if binds?, do: call, else: with_variables_on_failure(variables, call)

    call =
      if name in [:assert, :refute], do: with_node_check(call, hd(arguments), caller), else: call

    # As an argument, `assert_receive` would bind variables that Elixir 1.19 confuses with later ones.
    quote do
      value = unquote(call)
      Script.held(value, unquote(caller.line))
    end
  end

  defp assertion_call(name, [code | message], caller) when name in [:assert, :refute] do
    written = Watch.written(code)
    shown = Macro.escape({name, [], [written]})

    if ex_unit_explains?(written) and Origin.of(written, []) != :list do
      call = ex_unit_call(name, [Watch.open(code, caller) | message], caller)
      if matches_list?(written), do: call, else: answers_call(:check_each, [call, shown], caller)
    else
      answers_call(:check, [name, code, shown | message], caller)
    end
  end

  defp assertion_call(name, arguments, caller), do: ex_unit_call(name, arguments, caller)

  defp matches_list?({:=, _, [{_variable, _, nil}, value]}), do: matches_list?(value)
  defp matches_list?(code), do: match?({:=, _, _}, code)

  defp answers_call(name, arguments, caller),
    do: {{:., [], [Script.Answers, name]}, [line: caller.line], arguments}

  # Whether to leave the assertion to ExUnit, which shows the operands of these forms and binds
  # the variables of a match.
  defp ex_unit_explains?({{:., _, [_module, _function]}, _, _}), do: true

  defp ex_unit_explains?({name, _, [_, _]}) when is_atom(name),
    do: name == :match? or (name not in [:|>, :&&, :||, :and, :or] and Macro.operator?(name, 2))

  defp ex_unit_explains?(_code), do: false

  defp ex_unit_call(name, arguments, caller),
    do: {{:., [], [ExUnit.Assertions, name]}, [line: caller.line], arguments}

  defp with_variables_on_failure(variables, call) do
    quote do
      try do
        unquote(call)
      rescue
        error in ExUnit.AssertionError ->
          reraise Script.Ending.with_variables(error, unquote(variables)), __STACKTRACE__
      end
    end
  end
end
