defmodule Netsplit.Actions.Places do
  @moduledoc """
  Where an action stands in the user's code. Ash runs its statements with none of that code on the
  stack, so on a node each action under way adds a frame of its own.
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
         {_, _} = action <- Actions.of(call),
         %{} = frame <- frame(action) do
      Pause.in_frame(frame, fn -> apply(body, args) end)
    else
      _ -> apply(body, args)
    end
  end

  defp frame({resource, name} = action) do
    with {_, true} <- Pause.get({:source, resource}),
         nil <- Pause.get({__MODULE__, action}) do
      place = place(resource, Ash.Resource.Info.action(resource, name))
      frame = Map.merge(place, %{function: Actions.name(action), own: true})
      tap(frame, &Pause.put({__MODULE__, action}, &1))
    end
  end

  @doc """
  What may read the record of an action, in order: a function of a change or a validation, or a
  built-in validation with its field. The last is the action itself.
  """
  @spec readers(Actions.t()) :: [{mfa | atom, [map]}]
  def readers({resource, name} = action) do
    with %{} = frame <- frame(action) do
      frame = relative(frame)
      entity = Ash.Resource.Info.action(resource, name)
      shared = Ash.Resource.Info.changes(resource) ++ Ash.Resource.Info.validations(resource)
      steps = Map.get(entity, :changes, []) ++ Enum.filter(shared, &(entity.type in &1.on))
      Enum.flat_map(steps, &readers(&1, frame)) ++ [{nil, [frame]}]
    else
      _ -> []
    end
  end

  defp readers(%{change: {module, options}}, frame),
    do: for(mfa <- [{module, :change, 3} | callbacks(options)], do: {mfa, [frame]})

  defp readers(%{validation: {module, options}} = validation, frame) do
    own = relative(Map.merge(frame, annotated(validation) || %{}))
    fields = for {key, value} <- options, key in [:attribute, :attributes], do: value

    for(mfa <- [{module, :validate, 3} | callbacks(options)], do: {mfa, [frame]}) ++
      for field <- List.flatten(fields), is_atom(field), do: {field, [own, frame]}
  end

  defp readers(_other, _frame), do: []

  # Spark turns an anonymous function of the DSL into a function of the resource.
  defp callbacks(options) do
    for {_, fun} when is_function(fun) <- options,
        info = Function.info(fun),
        do: {info[:module], info[:name], info[:arity]}
  end

  defp relative(frame),
    do: %{frame | path: Path.relative_to(frame.path, Netsplit.Node.project().root)}

  @doc "The actions of a module, like the functions of `Netsplit.Record.Modules.functions/2`."
  @spec actions(Modules.t()) :: [map]
  def actions(%{module: module, path: source, imports: imports}) do
    # Asking a module loads it.
    uses_ash? =
      Enum.any?(imports, &String.starts_with?(Atom.to_string(elem(&1, 0)), "Elixir.Ash."))

    for true <- [uses_ash? and own?(source) and Actions.resource?(module)],
        %{type: type} = action when type != :read <- Ash.Resource.Info.actions(module) do
      %{path: path, line: line} = place(module, action)

      %{
        name: Actions.name({module, action.name}),
        arity: nil,
        path: Modules.relative(path),
        line: line,
        writes: type != :action and Actions.stored?(module)
      }
    end
  end

  defp place(resource, action), do: annotated(action) || searched(resource, action)

  defp annotated(%{__spark_metadata__: %{anno: anno}}) when anno != nil do
    path = to_string(:erl_anno.file(anno))
    if File.regular?(path) and own?(path), do: %{path: path, line: :erl_anno.line(anno)}
  end

  defp annotated(_entity), do: nil

  defp own?(path), do: not Modules.in_dependency?(path)

  # A default action, or one that an extension adds, has no annotation. Nor has any before Spark 2.3.
  defp searched(resource, %{type: type, name: name}) do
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
