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
  @inside :netsplit_action
  @recipes :netsplit_recipes
  @subjects [Ash.Changeset, Ash.ActionInput, Ash.Query]
  @most_recipes 100

  @spec install() :: :ok
  def install do
    # Disable async, as Ash advises for tests. An action with a timeout would otherwise write in a
    # Task.
    Application.put_env(:ash, :disable_async?, true)
    Actions.install(__MODULE__, [Ash, Ash.Seed, Ash.Generator | @subjects])
  end

  @doc "The outermost action that this process runs, or `:fixture` in a generator or a seed."
  @spec current() :: Actions.t() | :fixture | nil
  def current, do: Process.get(@inside)

  @spec around(Actions.role(), Actions.call(), function) :: term
  def around(:edits, {_, _, args} = call, body) do
    if current(), do: apply(body, args), else: edit(call, body)
  end

  def around(:seeds, {_, _, args}, body),
    do: inside(:fixture, fn -> Calls.suspended(fn -> apply(body, args) end) end)

  def around(role, {_, _, args} = call, body) do
    action = Actions.of(call)
    recipe = if action && !current(), do: recipe(call)
    run = fn -> apply(body, if(role == :runs, do: in_this_process(args), else: args)) end

    case {recipe, role} do
      _ when action == nil ->
        apply(body, args)

      {nil, _} ->
        inside(action, fn -> Calls.suspended(fn -> Calls.follow(action, [], run) end) end)

      {_, :builds} ->
        inside(action, fn -> build(action, recipe, run) end)

      {_, :runs} ->
        inside(action, fn -> run(action, recipe, run) end)
    end
  end

  defp inside(what, fun) do
    if current() do
      fun.()
    else
      try do
        Process.put(@inside, what)
        fun.()
      after
        Process.delete(@inside)
      end
    end
  end

  # Removes `:max_concurrency`, which would run a bulk action's batches in Tasks.
  defp in_this_process(args) do
    List.update_at(args, -1, fn last ->
      if Keyword.keyword?(last), do: Keyword.delete(last, :max_concurrency), else: last
    end)
  end

  defp edit({_, _, args} = call, body) do
    recipe = recipe(call)
    result = apply(body, args)
    if recipe && result !== hd(args), do: remember(result, recipe)
    result
  end

  # Queries made by changes and validations while the changeset is built are attributed to the
  # later call that runs it.
  defp build({resource, name} = action, {built, begun}, body) do
    runner = with :action <- Ash.Resource.Info.action(resource, name).type, do: :run_action
    call = %Built{module: Ash, function: runner, arguments: [built]}

    {_, result} =
      Calls.follow(action, [call], fn _ ->
        Calls.take_over(begun)
        result = body.()

        # A form never runs an invalid changeset, so the call ends here, as an error.
        if match?(%{valid?: false}, result) and submitting?() do
          remember(result, {built, nil})
          {:error, result}
        else
          remember(result, {built, Calls.hand_over()})
          {:ok, result}
        end
      end)

    result
  end

  defp submitting? do
    :erlang.system_flag(:backtrace_depth, 64)
    {_, stack} = Process.info(self(), :current_stacktrace)
    Enum.any?(stack, &match?({AshPhoenix.Form, :submit, _, _}, &1))
  end

  defp run(action, {built, begun}, body) do
    Calls.follow(action, [built], fn _ ->
      Calls.take_over(begun)
      body.()
    end)
  end

  @doc """
  Returns the calls that built a changeset, input or query in this process, or else the term.
  """
  @spec built(term) :: term
  def built(term), do: elem(recalled(term) || {term, nil}, 0)

  # Nil if the changeset was built in another process, or changed other than through Ash.
  defp recipe({module, name, [subject | rest]}) do
    with {first, begun} <- recalled(subject),
         do: {plain(%Built{module: module, function: name, arguments: [first | rest]}), begun}
  end

  defp recalled(%struct{} = subject) when struct in @subjects do
    case List.keyfind(Map.get(Process.get(@recipes, %{}), struct, []), subject, 0) do
      {_, recipe} -> recipe
      # A query without a recipe can be used as is, since it contains no data read from the
      # database.
      nil -> if struct == Ash.Query, do: {subject, nil}
    end
  end

  defp recalled(other), do: {other, nil}

  defp remember(%struct{} = subject, recipe) when struct in @subjects do
    recipes = Process.get(@recipes, %{})
    latest = Enum.take([{subject, recipe} | Map.get(recipes, struct, [])], @most_recipes)
    Process.put(@recipes, Map.put(recipes, struct, latest))
  end

  defp remember(_result, _recipe), do: nil

  # Removes redundant arguments added by code interfaces and forms, to keep race files readable.
  defp plain(%Built{module: module, function: name, arguments: [first | rest]} = built) do
    cond do
      Actions.role(module, name) == :edits ->
        built

      match?(%Built{function: :new, arguments: [_]}, first) and module != Ash ->
        plain(%{built | arguments: first.arguments ++ rest})

      List.last(rest) in [[], %{}] and function_exported?(module, name, length(rest)) ->
        plain(%{built | arguments: [first | Enum.drop(rest, -1)]})

      Keyword.keyword?(List.last(rest)) ->
        options =
          for option <- List.last(rest), not default?(built, option), do: short(option, rest)

        shorter = %{built | arguments: [first | List.replace_at(rest, -1, options)]}
        if shorter === built, do: built, else: plain(shorter)

      true ->
        built
    end
  end

  # A form lists all its parameters in `:skip_unknown_inputs`. Abbreviate that to `[:*]`.
  defp short({:skip_unknown_inputs, [_ | _] = keys} = option, [_action, %{} = params, _options]),
    do: if(Map.keys(params) -- keys == [], do: {:skip_unknown_inputs, [:*]}, else: option)

  defp short(option, _arguments), do: option

  defp default?(_built, {:private_arguments, value}), do: value == %{}

  defp default?(%Built{module: module, function: name}, {key, value}) do
    schema = :"#{name}_opts"

    module == Ash and function_exported?(Ash, schema, 0) and
      Keyword.fetch(apply(Ash, schema, [])[key] || [], :default) == {:ok, value}
  end
end
