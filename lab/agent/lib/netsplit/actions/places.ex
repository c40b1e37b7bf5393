defmodule Netsplit.Actions.Places do
  @moduledoc """
  Locates Ash actions in the user's source. Ash runs an action's SQL with no user code on the
  stack, so on a node each running action adds a synthetic stack frame.
  """

  @compile {:no_warn_undefined, Ash.Resource.Info}

  alias Netsplit.Actions
  alias Netsplit.Race.Pause
  alias Netsplit.Record.Modules

  @spec install() :: :ok
  def install, do: Actions.install(__MODULE__, [Ash, Ash.Changeset, Ash.ActionInput])

  @spec around(Actions.role(), Actions.call(), function) :: term
  def around(role, {_, _, args} = call, body) do
    with true <- role in [:runs, :builds] and Pause.side() != nil,
         {_, _} = action <- Actions.for_call(call),
         %{} = frame <- action_frame(action) do
      Pause.in_frame(frame, fn -> apply(body, args) end)
    else
      _ -> apply(body, args)
    end
  end

  defp action_frame({resource, name} = action) do
    with {_, true} <- Pause.get({:source, resource}),
         nil <- Pause.get({__MODULE__, action}) do
      place = action_location(resource, Ash.Resource.Info.action(resource, name))
      frame = Map.merge(place, %{function: Actions.name(action), own: true})
      tap(frame, &Pause.put({__MODULE__, action}, &1))
    end
  end

  @doc """
  Lists, in order, the code that may read an action's record, as `{reader, stack_frames}`. A
  reader is the MFA of a change or validation, the field that a built-in validation checks, or, in
  the last entry, nil for the action itself.
  """
  @spec record_readers(Actions.t()) :: [{mfa | atom, [map]}]
  def record_readers({resource, name} = action) do
    with %{} = frame <- action_frame(action) do
      frame = with_relative_path(frame)
      entity = Ash.Resource.Info.action(resource, name)
      shared = Ash.Resource.Info.changes(resource) ++ Ash.Resource.Info.validations(resource)
      steps = Map.get(entity, :changes, []) ++ Enum.filter(shared, &(entity.type in &1.on))
      Enum.flat_map(steps, &record_readers(&1, frame)) ++ [{nil, [frame]}]
    else
      _ -> []
    end
  end

  defp record_readers(%{change: {module, options}}, frame),
    do: for(mfa <- [{module, :change, 3} | callback_mfas(options)], do: {mfa, [frame]})

  defp record_readers(%{validation: {module, options}} = validation, frame) do
    own = with_relative_path(Map.merge(frame, location_from_annotation(validation) || %{}))
    fields = for {key, value} <- options, key in [:attribute, :attributes], do: value

    for(mfa <- [{module, :validate, 3} | callback_mfas(options)], do: {mfa, [frame]}) ++
      for field <- List.flatten(fields), is_atom(field), do: {field, [own, frame]}
  end

  defp record_readers(_other, _frame), do: []

  # Spark turns an anonymous function of the DSL into a function of the resource.
  defp callback_mfas(options) do
    for {_, fun} when is_function(fun) <- options,
        info = Function.info(fun),
        do: {info[:module], info[:name], info[:arity]}
  end

  defp with_relative_path(frame),
    do: %{frame | path: Path.relative_to(frame.path, Netsplit.Node.project().root)}

  @doc """
  Lists a module's non-read actions, in the format of `Netsplit.Record.Modules.functions/2`.
  """
  @spec non_read_actions(Modules.t()) :: [map]
  def non_read_actions(%{module: module, path: source, imports: imports}) do
    # Check the imports first, because `Actions.resource?/1` loads the module.
    uses_ash? =
      Enum.any?(imports, &String.starts_with?(Atom.to_string(elem(&1, 0)), "Elixir.Ash."))

    for true <- [uses_ash? and in_project?(source) and Actions.resource?(module)],
        %{type: type} = action when type != :read <- Ash.Resource.Info.actions(module) do
      %{path: path, line: line} = action_location(module, action)

      %{
        name: Actions.name({module, action.name}),
        arity: nil,
        path: Modules.relative_path(path),
        line: line,
        writes: type != :action and Actions.sql_resource?(module)
      }
    end
  end

  defp action_location(resource, action),
    do: location_from_annotation(action) || location_from_text(resource, action)

  defp location_from_annotation(%{__spark_metadata__: %{anno: anno}}) when anno != nil do
    path = to_string(:erl_anno.file(anno))
    if File.regular?(path) and in_project?(path), do: %{path: path, line: :erl_anno.line(anno)}
  end

  defp location_from_annotation(_entity), do: nil

  defp in_project?(path), do: not Modules.in_dependency?(path)

  # Finds an action's line by text search. Default actions and those added by extensions have no
  # source annotation, and before Spark 2.3 no action has one.
  defp location_from_text(resource, %{type: type, name: name}) do
    {_, beam, _} = :code.get_object_code(resource)
    {:ok, {_, [compile_info: info]}} = :beam_lib.chunks(beam, [:compile_info])
    path = to_string(info[:source])
    text = with {:ok, text} <- File.read(path), do: text, else: (_ -> "")

    lines =
      for line <- String.split(text, "\n"),
          do: String.split(line, [" ", "(", ")", ","], trim: true)

    defaults = if name == type, do: [["defaults"]], else: []
    first = Enum.find_index(lines, &List.starts_with?(&1, ["defmodule", inspect(resource)])) || 0

    index =
      Enum.find_value([["#{type}", inspect(name)] | defaults], 0, fn words ->
        lines |> Enum.drop(first) |> Enum.find_index(&List.starts_with?(&1, words))
      end)

    %{path: path, line: first + index + 1}
  end
end
