defmodule Netsplit.Record.Actions do
  @moduledoc """
  Records an Ash action as a call. A changeset embeds results computed from the rows at the time,
  so this records its recipe (the calls that built it), and the replay builds it again.
  """

  @compile {:no_warn_undefined, Ash.Resource.Info}

  alias Netsplit.Actions
  alias Netsplit.Record.Calls
  alias Netsplit.Replay.Built

  # Process dictionary key for the outermost running action, or `:fixture`.
  @current_action_key :netsplit_action
  @recipes_key :netsplit_recipes
  @subject_structs [Ash.Changeset, Ash.ActionInput, Ash.Query]
  @max_recipes 100

  @spec install() :: :ok
  def install do
    # Disable async, as Ash advises for tests. An action with a timeout would otherwise write in a
    # Task.
    Application.put_env(:ash, :disable_async?, true)
    Actions.install(__MODULE__, [Ash, Ash.Seed, Ash.Generator | @subject_structs])
  end

  @doc "The outermost action that this process runs, or `:fixture` in a generator or a seed."
  @spec current_action() :: Actions.t() | :fixture | nil
  def current_action, do: Process.get(@current_action_key)

  @spec around(Actions.role(), Actions.call(), function) :: term
  def around(:edits, {_, _, args} = call, body) do
    if current_action(), do: apply(body, args), else: record_edit(call, body)
  end

  def around(:seeds, {_, _, args}, body),
    do:
      with_current_action(:fixture, fn -> Calls.without_new_calls(fn -> apply(body, args) end) end)

  def around(role, {_, _, args} = call, body) do
    action = Actions.for_call(call)
    recipe = if action && !current_action(), do: recipe(call)
    run = fn -> apply(body, if(role == :runs, do: without_concurrency(args), else: args)) end

    case {recipe, role} do
      _ when action == nil ->
        apply(body, args)

      {nil, _} ->
        with_current_action(action, fn ->
          Calls.without_new_calls(fn -> Calls.track_call(action, [], run) end)
        end)

      {_, :builds} ->
        with_current_action(action, fn -> record_build(action, recipe, run) end)

      {_, :runs} ->
        with_current_action(action, fn -> record_run(action, recipe, run) end)
    end
  end

  defp with_current_action(what, fun) do
    if current_action() do
      fun.()
    else
      try do
        Process.put(@current_action_key, what)
        fun.()
      after
        Process.delete(@current_action_key)
      end
    end
  end

  # Removes `:max_concurrency`, which would run a bulk action's batches in Tasks.
  defp without_concurrency(args) do
    List.update_at(args, -1, fn last ->
      if Keyword.keyword?(last), do: Keyword.delete(last, :max_concurrency), else: last
    end)
  end

  defp record_edit({_, _, args} = call, body) do
    recipe = recipe(call)
    result = apply(body, args)
    if recipe && result !== hd(args), do: store_recipe(result, recipe)
    result
  end

  # Queries made by changes and validations while the changeset is built are attributed to the
  # later call that runs it.
  defp record_build({resource, name} = action, {built, begun}, body) do
    runner = with :action <- Ash.Resource.Info.action(resource, name).type, do: :run_action
    call = %Built{module: Ash, function: runner, arguments: [built]}

    {_, result} =
      Calls.track_call(action, [call], fn _ ->
        Calls.take_over(begun)
        result = body.()

        # A form never runs an invalid changeset, so the call ends here, as an error.
        if match?(%{valid?: false}, result) and in_form_submit?() do
          store_recipe(result, {built, nil})
          {:error, result}
        else
          store_recipe(result, {built, Calls.hand_over()})
          {:ok, result}
        end
      end)

    result
  end

  defp in_form_submit? do
    :erlang.system_flag(:backtrace_depth, 64)
    {_, stack} = Process.info(self(), :current_stacktrace)
    Enum.any?(stack, &match?({AshPhoenix.Form, :submit, _, _}, &1))
  end

  defp record_run(action, {built, begun}, body) do
    Calls.track_call(action, [built], fn _ ->
      Calls.take_over(begun)
      body.()
    end)
  end

  @doc """
  Returns the calls that built a changeset, input or query in this process, or else the term.
  """
  @spec recipe_or_term(term) :: term
  def recipe_or_term(term), do: elem(lookup_recipe(term) || {term, nil}, 0)

  # Returns the call's recipe, or nil if its changeset was built in another process or modified
  # without Ash's functions.
  defp recipe({module, name, [subject | rest]}) do
    with {first, begun} <- lookup_recipe(subject),
         do: {simplify(%Built{module: module, function: name, arguments: [first | rest]}), begun}
  end

  defp lookup_recipe(%struct{} = subject) when struct in @subject_structs do
    case List.keyfind(Map.get(Process.get(@recipes_key, %{}), struct, []), subject, 0) do
      {_, recipe} -> recipe
      # A query without a recipe can be used as is, since it contains no data read from the
      # database.
      nil -> if struct == Ash.Query, do: {subject, nil}
    end
  end

  defp lookup_recipe(other), do: {other, nil}

  defp store_recipe(%struct{} = subject, recipe) when struct in @subject_structs do
    recipes = Process.get(@recipes_key, %{})
    latest = Enum.take([{subject, recipe} | Map.get(recipes, struct, [])], @max_recipes)
    Process.put(@recipes_key, Map.put(recipes, struct, latest))
  end

  defp store_recipe(_result, _recipe), do: nil

  # Removes redundant arguments added by code interfaces and forms, to keep race files readable.
  defp simplify(%Built{module: module, function: name, arguments: [first | rest]} = built) do
    cond do
      Actions.role(module, name) == :edits ->
        built

      match?(%Built{function: :new, arguments: [_]}, first) and module != Ash ->
        simplify(%{built | arguments: first.arguments ++ rest})

      List.last(rest) in [[], %{}] and function_exported?(module, name, length(rest)) ->
        simplify(%{built | arguments: [first | Enum.drop(rest, -1)]})

      Keyword.keyword?(List.last(rest)) ->
        options =
          for option <- List.last(rest),
              not default_option?(built, option),
              do: shorten_option(option, rest)

        shorter = %{built | arguments: [first | List.replace_at(rest, -1, options)]}
        if shorter === built, do: built, else: simplify(shorter)

      true ->
        built
    end
  end

  # A form lists all its parameters in `:skip_unknown_inputs`. Abbreviate that to `[:*]`.
  defp shorten_option({:skip_unknown_inputs, [_ | _] = keys} = option, [
         _action,
         %{} = params,
         _options
       ]),
       do: if(Map.keys(params) -- keys == [], do: {:skip_unknown_inputs, [:*]}, else: option)

  defp shorten_option(option, _arguments), do: option

  defp default_option?(_built, {:private_arguments, value}), do: value == %{}

  defp default_option?(%Built{module: module, function: name}, {key, value}) do
    schema = :"#{name}_opts"

    module == Ash and function_exported?(Ash, schema, 0) and
      Keyword.fetch(apply(Ash, schema, [])[key] || [], :default) == {:ok, value}
  end
end
