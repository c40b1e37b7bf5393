defmodule Netsplit.Replay do
  @moduledoc "Repeats a recorded call on a node."

  defmodule Row do
    @moduledoc """
    An argument that the call loads from the database, through Ash if `ash` has options for that.
    It gets its `preloads`, and then `kept` overrides its fields.
    """
    defstruct [:repo, :schema, :key, :ash, options: [], preloads: [], kept: []]
    @type t :: %__MODULE__{}
  end

  defmodule Built do
    @moduledoc """
    A function call that the replay evaluates, such as building an Ash changeset. Its first
    argument may be another `Built`, which forms a pipeline.
    """
    defstruct [:module, :function, :arguments]
    @type t :: %__MODULE__{module: module, function: atom, arguments: list}
  end

  defmodule Checked do
    @moduledoc "The arguments of a write that its caller makes only if `check` returns `empty`."
    defstruct [:check, :empty, :arguments]
  end

  defmodule Within do
    @moduledoc "The arguments of a call whose caller had these entries in its process dictionary."
    defstruct [:dictionary, :arguments]
  end

  # Records inside these structs are not reloaded, since the other fields derive from the old
  # values.
  @opaque_structs [Ecto.Changeset, Ecto.Multi, Ecto.Query, MapSet] ++
                    [Ash.Changeset, Ash.ActionInput, Ash.Query]

  @doc """
  Replays a call. Returns `{:error, :not_found}` if an argument's row has been deleted, as the
  real caller's lookup would.
  """
  @spec call(module, atom, list | struct) :: term
  def call(module, name, %Within{dictionary: dictionary, arguments: arguments}) do
    load_closures(dictionary)
    for {key, value} <- dictionary, do: Process.put(key, value)
    call(module, name, arguments)
  end

  def call(module, name, %Checked{check: {m, f, xs}, empty: empty, arguments: arguments}) do
    with ^empty <- call(m, f, xs), do: call(module, name, arguments)
  end

  # A request is logged under its controller action, but replayed through the endpoint.
  def call(_module, _name, %Built{module: m, function: f, arguments: xs}), do: call(m, f, xs)

  def call(module, name, arguments) do
    load_closures(arguments)
    function = {module, name, length(arguments)}

    Enum.with_index(arguments, fn argument, index ->
      Netsplit.Race.Uses.loading(function, index, fn -> map_structs(argument, &load_row/1) end)
    end)
  catch
    {__MODULE__, :not_found} -> {:error, :not_found}
  else
    [%Built{module: Ash} = action] -> evaluate_built(action)
    loaded -> apply(module, name, Enum.map(loaded, &evaluate_built/1))
  end

  defp evaluate_built(%Built{module: module, function: name, arguments: [first | rest]}),
    do: apply(module, name, [evaluate_built(first) | rest])

  defp evaluate_built(argument), do: argument

  # Loads the uninstrumented module of each closure, since a closure runs only with the code that
  # created it. `Function.info/2` gives the name `[]` while that version is not loaded.
  defp load_closures(term) do
    for fun <- Netsplit.Record.Arguments.closures(term),
        Function.info(fun, :name) == {:name, []} do
      Netsplit.Race.Instrument.keep_original(Function.info(fun)[:module])
    end
  end

  defp load_row(%Row{} = row) do
    stored =
      if row.ash,
        do: Netsplit.Actions.Records.get(row.schema, row.key, row.ash),
        else: row.repo.get_by(row.schema, row.key, row.options)

    (stored || throw({__MODULE__, :not_found}))
    |> preload(row)
    |> Map.merge(Map.new(map_structs(row.kept, &load_row/1)))
  end

  defp load_row(struct), do: struct

  defp preload(stored, %Row{preloads: []}), do: stored
  defp preload(stored, row), do: row.repo.preload(stored, row.preloads, in_parallel: false)

  @doc "Maps the outermost Ecto structs and rows in a term, such as the user in a scope."
  @spec map_structs(term, (struct -> term)) :: term
  def map_structs(%Row{} = row, fun), do: fun.(row)
  def map_structs(%{__meta__: _} = struct, fun), do: fun.(struct)
  def map_structs(%name{} = struct, _fun) when name in @opaque_structs, do: struct
  def map_structs(%{} = map, fun), do: :maps.map(fn _, value -> map_structs(value, fun) end, map)
  def map_structs([head | tail], fun), do: [map_structs(head, fun) | map_structs(tail, fun)]

  def map_structs(tuple, fun) when is_tuple(tuple),
    do: tuple |> Tuple.to_list() |> map_structs(fun) |> List.to_tuple()

  def map_structs(other, _fun), do: other

  @doc "Sets a test's application environment on this node, and undoes that of the previous test."
  @spec put_environment([{atom, keyword}]) :: :ok
  def put_environment(changes) do
    changes = Netsplit.Regexes.localize(changes)
    load_closures(changes)

    for {application, key, previous} <- :persistent_term.get(__MODULE__, []) do
      case previous do
        {:ok, value} -> Application.put_env(application, key, value)
        :error -> Application.delete_env(application, key)
      end
    end

    replaced =
      for {application, pairs} <- changes,
          {key, _} <- pairs,
          do: {application, key, Application.fetch_env(application, key)}

    :persistent_term.put(__MODULE__, replaced)
    Application.put_all_env(changes)
  end
end
