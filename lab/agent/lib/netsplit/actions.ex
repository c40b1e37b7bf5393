defmodule Netsplit.Actions do
  @moduledoc """
  Intercepts Ash actions. Code interfaces, forms and extensions all call two kinds of function:
  builders of a changeset or action input, and the `Ash` functions that run it. This module wraps
  both, for `Netsplit.Record.Actions` in the tests and `Netsplit.Actions.Places` on a node.
  """

  @compile {:no_warn_undefined, [Ash.Domain.Info, Ash.Resource.Info]}

  alias Netsplit.Patch

  @typedoc "A resource and the name of one of its actions."
  @type t :: {module, atom}
  @type call :: {module, atom, list}
  @typedoc """
  The purpose of a wrapped Ash function. `:edits` means that it takes or returns a changeset, an
  input or a query.
  """
  @type role :: :runs | :builds | :edits | :seeds

  @run_functions ~w(create update destroy run_action bulk_create bulk_update bulk_destroy update_many)a
  @builder_functions ~w(for_create for_update for_destroy for_action)a
  @query_functions ~w(new for_read do_filter filter_input sort limit lock set_tenant set_context)a
  @seed_functions ~w(seed! seed_many! upsert! update! generate generate_many)a

  @doc "Wraps the Ash functions in `modules` to call `handler.around/3`. Skips missing modules."
  @spec install(module, [module]) :: :ok
  def install(handler, modules) do
    :persistent_term.put(__MODULE__, handler)

    for module <- modules, Patch.exists?(module) do
      functions = for {name, _} = f <- module.__info__(:functions), role(module, name), do: f
      functions = Enum.filter(functions, &(elem(&1, 1) > 0))
      if functions != [], do: Patch.wrap(module, functions, {__MODULE__, :call})
    end

    :ok
  end

  @doc "Forwards a call of a wrapped function to the installed handler."
  @spec call(atom, list, function) :: term
  def call(name, args, body) do
    {:module, module} = Function.info(body, :module)
    :persistent_term.get(__MODULE__).around(role(module, name), {module, name, args}, body)
  end

  @spec role(module, atom) :: role | nil
  def role(Ash, name) when name in @run_functions, do: :runs

  def role(module, name) when module in [Ash.Changeset, Ash.ActionInput],
    do: if(name in @builder_functions, do: :builds, else: :edits)

  def role(Ash.Query, name) when name in @query_functions, do: :edits

  def role(module, name) when module in [Ash.Seed, Ash.Generator] and name in @seed_functions,
    do: :seeds

  def role(_module, _name), do: nil

  @doc "Returns the action that a call builds or runs, or nil if the arguments identify none."
  @spec for_call(call) :: t | nil
  def for_call({_module, name, [subject | rest]}) do
    options = rest |> Enum.filter(&Keyword.keyword?/1) |> Enum.concat()

    case rest do
      [resource, action | _] when name in [:bulk_create, :update_many] ->
        find_action(resource, action)

      [action | _] when name in [:bulk_update, :bulk_destroy | @builder_functions] ->
        find_action(options[:resource] || subject_resource(subject), action)

      _ ->
        find_action(
          subject_resource(subject),
          subject_action(subject) || options[:action] || {:primary, name}
        )
    end
  end

  def for_call(_call), do: nil

  defp subject_resource([first | _]), do: subject_resource(first)

  defp subject_resource(%struct{} = subject),
    do: if(resource?(struct), do: struct, else: Map.get(subject, :resource))

  defp subject_resource(other), do: other

  defp subject_action(%struct{action: action}) when struct in [Ash.Changeset, Ash.ActionInput],
    do: action

  defp subject_action(_subject), do: nil

  defp find_action(resource, action) do
    with true <- resource?(resource) and not Ash.Resource.Info.embedded?(resource),
         %{name: name} <- action_definition(resource, action),
         do: {resource, name},
         else: (_ -> nil)
  end

  defp action_definition(resource, {:primary, type}),
    do: Ash.Resource.Info.primary_action(resource, type)

  defp action_definition(resource, name) when is_atom(name),
    do: Ash.Resource.Info.action(resource, name)

  defp action_definition(_resource, action), do: action

  @doc """
  Resolves `function` to an action: by action name, or as a code interface of a domain or
  resource.
  """
  @spec for_function(module, atom) :: t | nil
  def for_function(module, function) do
    name = function |> Atom.to_string() |> String.trim_trailing("!") |> String.to_atom()

    found =
      for {resource, %{name: ^name} = interface} <- interfaces(module),
          do: find_action(resource, Map.get(interface, :action) || name)

    find_action(module, function) || List.first(found)
  end

  defp interfaces(module) do
    case spark_kind(module) do
      Ash.Resource ->
        for interface <- Ash.Resource.Info.interfaces(module), do: {module, interface}

      Ash.Domain ->
        for reference <- Ash.Domain.Info.resource_references(module),
            interface <- reference.definitions,
            do: {reference.resource, interface}

      _ ->
        []
    end
  end

  @doc "Formats an action as Ash does in its errors: `Shop.Item.sell`."
  @spec name(t) :: String.t()
  def name({resource, action}), do: "#{inspect(resource)}.#{action}"

  @spec resource?(term) :: boolean
  def resource?(module), do: spark_kind(module) == Ash.Resource

  @doc "Whether this is a resource whose records are rows of a Repo."
  @spec sql_resource?(term) :: boolean
  def sql_resource?(module) do
    resource?(module) and
      Ash.Resource.Info.data_layer(module) in [AshPostgres.DataLayer, AshSqlite.DataLayer]
  end

  defp spark_kind(module) do
    if is_atom(module) and Code.ensure_loaded?(module) and
         function_exported?(module, :spark_is, 0),
       do: module.spark_is()
  end
end
