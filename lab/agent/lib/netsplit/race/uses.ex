defmodule Netsplit.Race.Uses do
  @moduledoc """
  Finds where a function uses an argument. The query that loads an argument runs before the
  function, so these uses are the only lines in user code to report for it.

  Reads debug info, and follows the argument through variables and into the project's functions.
  """

  alias Netsplit.Actions
  alias Netsplit.Race.{Pause, Retry}

  @max_call_depth 4
  @getters ~w(get fetch fetch! get_field fetch_field fetch_field! map_get get_attribute get_data)a

  @typedoc """
  The first use of one field of the argument, or of the whole argument if `field` is nil.
  """
  @type use :: %{field: atom, stack: [map]}

  @doc "Runs `load`, which computes the argument of `function` at `index`."
  @spec loading(mfa, non_neg_integer, (() -> result)) :: result when result: term
  def loading(function, index, load) do
    Process.put(__MODULE__, {function, index})
    Retry.adjust_job_argument(function, load.())
  after
    Process.delete(__MODULE__)
  end

  @doc """
  Wraps each argument of the last call in `code` in `loading/3`. For an Ash action, wraps its
  `Ash.get!` calls instead.
  """
  defmacro marked(code) do
    case Actions.Source.action(code) do
      {resource, name} ->
        Actions.Source.map_get_calls(code, &quote_loading(&1, {resource, name, 1}, 0))

      nil ->
        wrap_arguments(code, __CALLER__)
    end
  end

  defp quote_loading(code, function, index) do
    mfa = Macro.escape(function)
    quote do: Netsplit.Race.Uses.loading(unquote(mfa), unquote(index), fn -> unquote(code) end)
  end

  defp wrap_arguments({:__block__, meta, [_ | _] = forms}, env),
    do: {:__block__, meta, List.update_at(forms, -1, &wrap_arguments(&1, env))}

  defp wrap_arguments({:with, meta, [{:<-, at, [pattern, check]}, [do: write]]}, env),
    do:
      {:with, meta,
       [{:<-, at, [pattern, wrap_arguments(check, env)]}, [do: wrap_arguments(write, env)]]}

  defp wrap_arguments({{:., _, [name, function]} = callee, meta, arguments} = call, env) do
    module = Macro.expand(name, env)
    arity = length(arguments)

    if user_module?(module) and Code.ensure_loaded?(module) and
         function_exported?(module, function, arity) do
      mfa = {module, function, arity}
      {callee, meta, Enum.with_index(arguments, &quote_loading(quote_reload(&1), mfa, &2))}
    else
      call
    end
  end

  defp wrap_arguments(code, _env), do: code

  defp quote_reload({name, _, context} = variable) when is_atom(name) and is_atom(context),
    do: quote(do: Netsplit.Race.Retry.reloaded(unquote(variable)))

  defp quote_reload(code), do: code

  defp user_module?(module),
    do: is_atom(module) and match?({_, true}, Pause.get({:source, module}))

  @doc "Adds `:uses` and `:argument` to a step that the calling process takes to load an argument."
  @spec add(map) :: map
  def add(step) do
    with {function, index} <- Process.get(__MODULE__) || loading_for_caller(),
         :read <- step.effect,
         [_ | _] = uses <- memoize({function, index}, fn -> find_uses(function, index) end) do
      Map.merge(step, %{uses: uses, argument: index})
    else
      _ -> step
    end
  end

  # Checks the `$callers` too, since a library may run the loading query in a Task.
  defp loading_for_caller do
    Enum.find_value(Process.get(:"$callers", []), fn pid ->
      with true <- is_pid(pid) and node(pid) == node(),
           {:dictionary, entries} <- Process.info(pid, :dictionary),
           {_, loading} <- List.keyfind(entries, __MODULE__, 0),
           do: loading
    end)
  end

  defp memoize(key, compute), do: Pause.once({__MODULE__, key}, compute)

  # Returns the uses in source order. The function head is the fallback for uses that are not
  # found.
  @spec find_uses(mfa, non_neg_integer) :: [use]
  defp find_uses(function, index),
    do: action_uses(function, @max_call_depth) || function_uses(function, index)

  defp action_uses({module, name, _arity}, depth) do
    with {_, _} = action <- Actions.for_function(module, name) do
      action
      |> Actions.Places.record_readers()
      |> Enum.flat_map(&reader_uses(&1, depth))
      |> Enum.uniq_by(& &1.field)
    end
  end

  # Keep only uses of fields: every Ash change passes the whole changeset on.
  defp reader_uses({{_, _, _} = function, outer}, depth),
    do:
      for(
        use <- uses_in_body(function, [0], depth),
        use.field,
        do: %{use | stack: use.stack ++ outer}
      )

  defp reader_uses({field, stack}, _depth), do: [%{field: field, stack: stack}]

  defp function_uses(function, index) do
    head =
      for {meta, _, _, _} <- Enum.take(clauses(function), 1),
          do: %{field: nil, stack: [frame(function, meta[:line])]}

    Enum.uniq_by(uses_in_body(function, [index], @max_call_depth) ++ head, & &1.field)
  end

  defp clauses({module, name, arity}),
    do: Map.get(memoize(module, fn -> definitions(module) end), {name, arity}, [])

  defp definitions(module) do
    with true <- user_module?(module),
         {_, beam, _} <- :code.get_object_code(module) do
      Map.new(Netsplit.Rewrite.definitions(beam), fn {function, _kind, _meta, clauses} ->
        {function, clauses}
      end)
    else
      _ -> %{}
    end
  end

  defp frame({module, name, arity}, line) do
    {file, _} = Pause.get({:source, module})
    path = Path.relative_to(file, Netsplit.Node.project().root)
    %{path: path, line: line || 1, function: Exception.format_mfa(module, name, arity), own: true}
  end

  defp uses_in_body(_function, _indexes, 0), do: []

  defp uses_in_body(function, indexes, depth) do
    memoize({function, indexes, depth}, fn ->
      function
      |> clauses()
      |> Enum.flat_map(fn {meta, patterns, guards, body} ->
        state = %{function: function, depth: depth, line: meta[:line], variables: [], uses: []}
        state = Enum.reduce(indexes, state, &bind_pattern(Enum.at(patterns, &1), &2))
        uses = Enum.reverse(collect_uses([guards, body], state).uses)
        if delegates?(body), do: Enum.map(uses, &without_caller/1), else: uses
      end)
      |> Enum.uniq_by(& &1.field)
    end)
  end

  defp delegates?({_callee, _, arguments}) when is_list(arguments),
    do: Enum.all?(arguments, &(variable_id(&1) != nil or Macro.quoted_literal?(&1)))

  defp delegates?(_body), do: false

  defp without_caller(%{stack: [_]} = use), do: use
  defp without_caller(use), do: %{use | stack: Enum.drop(use.stack, -1)}

  # Matches a pattern against the argument: its map keys count as used, and its variables are
  # tracked.
  defp bind_pattern(pattern, state) do
    pattern
    |> Macro.prewalker()
    |> Enum.reduce(state, fn
      {:%{}, meta, pairs}, state ->
        for {key, _} when is_atom(key) <- pairs,
            reduce: state,
            do: (acc -> add_use(acc, key, meta))

      form, state ->
        %{state | variables: List.wrap(variable_id(form)) ++ state.variables}
    end)
  end

  defp variable_id({name, meta, context}) when is_atom(name) and is_atom(context),
    do: {name, meta[:version], meta[:counter], context}

  defp variable_id(_form), do: nil

  # Whether an expression derives from the argument. Ids do not count: a lookup by id reads fresh
  # data.
  defp derived_from_argument?({{:., _, [value, field]}, _, []}, state),
    do: not (Atom.to_string(field) =~ ~r/(^|_)id$/) and derived_from_argument?(value, state)

  defp derived_from_argument?({_, _, parts}, state) when is_list(parts),
    do: derived_from_argument?(parts, state)

  defp derived_from_argument?({left, right}, state),
    do: derived_from_argument?([left, right], state)

  defp derived_from_argument?(forms, state) when is_list(forms),
    do: Enum.any?(forms, &derived_from_argument?(&1, state))

  defp derived_from_argument?(form, state), do: variable_id(form) in state.variables

  defp collect_uses({operator, _, [pattern, value]}, state) when operator in [:=, :<-] do
    state = collect_uses(value, state)
    if derived_from_argument?(value, state), do: bind_pattern(pattern, state), else: state
  end

  defp collect_uses({:case, _, [value, [do: clauses]]}, state) do
    Enum.reduce(clauses, collect_uses(value, state), fn {:->, _, [head, body]}, state ->
      collect_uses(
        [head, body],
        if(derived_from_argument?(value, state), do: bind_pattern(head, state), else: state)
      )
    end)
  end

  defp collect_uses({{:., _, [value, field]}, meta, []}, state) when not is_atom(value) do
    state = collect_uses(value, state)
    if derived_from_argument?(value, state), do: add_use(state, field, meta), else: state
  end

  # The first parameter of an Ash hook is the changeset that the hook was added to.
  defp collect_uses({{:., _, [Ash.Changeset, _]}, _, [changeset, {:fn, _, clauses} | _]}, state) do
    Enum.reduce(clauses, collect_uses(changeset, state), fn {:->, _, [head, body]}, state ->
      collect_uses(
        body,
        if(derived_from_argument?(changeset, state),
          do: bind_pattern(Enum.take(head, 1), state),
          else: state
        )
      )
    end)
  end

  defp collect_uses({{:., _, [module, name]}, meta, arguments}, state) when is_atom(module),
    do: add_call_uses(module, name, meta, arguments, collect_uses(arguments, state))

  defp collect_uses({:super, meta, arguments}, state) when is_list(arguments) do
    name = with {_kind, name} <- meta[:super], do: name
    collect_uses({name, meta, arguments}, state)
  end

  defp collect_uses({name, meta, arguments}, %{function: {module, _, _}} = state)
       when is_atom(name) and is_list(arguments) do
    state = collect_uses(arguments, state)
    local? = clauses({module, name, length(arguments)}) != []
    if local?, do: add_call_uses(module, name, meta, arguments, state), else: state
  end

  defp collect_uses({callee, _, arguments}, state) when is_list(arguments),
    do: collect_uses([callee | arguments], state)

  defp collect_uses({left, right}, state), do: collect_uses([left, right], state)

  defp collect_uses(forms, state) when is_list(forms),
    do: Enum.reduce(forms, state, &collect_uses/2)

  defp collect_uses(_leaf, state), do: state

  defp add_call_uses(module, name, meta, arguments, state) do
    function = {module, name, length(arguments)}

    indexes =
      for {form, index} <- Enum.with_index(arguments),
          derived_from_argument?(form, state),
          do: index

    cond do
      indexes == [] ->
        state

      clauses(function) != [] ->
        uses =
          action_uses(function, state.depth - 1) ||
            uses_in_body(function, indexes, state.depth - 1)

        for use <- uses, reduce: state do
          state -> add_use(state, use.field, meta, use.stack)
        end

      name in @getters and Enum.any?(arguments, &is_atom/1) ->
        add_use(state, Enum.find(arguments, &is_atom/1), meta)

      module == :erlang or name == :preload ->
        state

      true ->
        add_use(state, nil, meta)
    end
  end

  defp add_use(state, field, meta, inner \\ []) do
    line = if meta[:line] in [nil, 0], do: state.line, else: meta[:line]
    use = %{field: field, stack: inner ++ [frame(state.function, line)]}
    %{state | uses: [use | state.uses]}
  end
end
