defmodule Netsplit.Drill.Places do
  @moduledoc "Finds lines in the user's code. Paths are relative to the root of the Mix project."

  alias Netsplit.Cache
  alias Netsplit.Drill.Outline

  @type place :: %{path: Path.t(), line: pos_integer}

  @registration_calls [
    {:global, :register_name},
    {:global, :re_register_name},
    {Horde.Registry, :register},
    {:syn, :register},
    {Swarm, :register_name}
  ]

  # How to find the line that represents each library in the user's code, in order of preference:
  # a setup call, then any use of one of its modules.
  @library_usage_patterns [
    global: [{:global, [:register_name, :re_register_name]}, :global],
    horde: [Horde.DynamicSupervisor, Horde.Registry, Horde.Cluster],
    syn: [{:syn, [:add_node_to_scopes, :register]}, :syn],
    swarm: [{Swarm, [:register_name, :whereis_or_register_name]}, Swarm],
    oban: [Oban],
    ra: [{:ra, [:start_cluster, :start_or_restart_cluster, :start_server]}, :ra, :khepri],
    pg: [{:pg, [:join]}, {:syn, [:join]}, :pg, Phoenix.PubSub],
    tracker: [Phoenix.Tracker, Phoenix.Presence],
    mnesia: [
      {:mnesia, [:start, :create_schema, :change_config, :create_table, :add_table_copy]},
      Pow.Store.Backend.MnesiaCache,
      Mnesiac.Supervisor,
      Memento,
      Memento.Table,
      Amnesia,
      :mnesia
    ]
  ]

  @doc "Indexes the user's modules. Only the first node after a change reads their debug info."
  @spec load() :: :ok
  def load do
    %{applications: applications, root: root} = Netsplit.Node.project()

    files =
      for application <- applications,
          ebin = Application.app_dir(application, "ebin"),
          module <- Application.spec(application, :modules),
          into: %{},
          do: {module, Path.join(ebin, "#{module}.beam")}

    starters = for name <- applications, {module, _} <- [Application.spec(name, :mod)], do: module
    versions = for module <- [__MODULE__, Outline], do: module.module_info(:md5)
    key = {Cache.files_fingerprint(Enum.sort(Map.values(files))), versions, starters, root}
    index = Cache.fetch("places.drill", key, fn -> build_index(files, starters) end)
    :persistent_term.put(__MODULE__, Map.put(index, :files, files))
  end

  @spec library_locations() :: %{atom => place}
  def library_locations, do: index().landmarks

  @spec user_module?(term) :: boolean
  def user_module?(module), do: is_map_key(index().modules, module)

  @doc """
  Returns the line where a user's module registers or starts its process, falling back to its
  `defmodule`. Returns nil for other modules.
  """
  @spec module_location(term) :: place | nil
  def module_location(module), do: index().modules[module]

  @doc "Where a supervisor of the user lists a library's module or a process name."
  @spec child_location(term) :: place | nil
  def child_location(atom) do
    with %{} = place <- index().children[atom], do: refine_line(place, atom)
  end

  @doc "Whether a supervisor of the user mentions this module or process name."
  @spec in_supervisor?(term) :: boolean
  def in_supervisor?(name), do: is_map_key(index().children, name)

  @doc """
  Classifies an inspected atom: `:module` for a user's module, `:name` if it occurs in a module
  that registers processes, or else nil.
  """
  @spec classify_atom(String.t()) :: :module | :name | nil
  def classify_atom(text), do: index().words[text]

  @spec function_location(module, atom, arity) :: place | nil
  def function_location(module, name, arity) do
    with %{} = place <- module_location(module) do
      %{facts: facts, line: first} = Outline.read(index().files[module])
      %{place | line: find_line(facts, &(&1 == {:def, name, arity})) || first}
    end
  end

  @doc "The innermost frame in the user's code."
  @spec user_frame_location(list) :: place | nil
  def user_frame_location(stack) do
    Enum.find_value(stack, fn frame ->
      with {module, _, _, location} when is_list(location) <- frame,
           %{path: path} <- module_location(module),
           line when is_integer(line) and line > 0 <- location[:line],
           true <- Path.basename(to_string(location[:file])) == Path.basename(path) do
        %{path: path, line: line}
      else
        _ -> nil
      end
    end)
  end

  @doc "Puts the source location into the map under `key`, unless the location is nil."
  @spec put_location(map, atom, place | nil) :: map
  def put_location(map, key \\ :place, place),
    do: if(place, do: Map.put(map, key, place), else: map)

  defp index, do: :persistent_term.get(__MODULE__)

  defp build_index(files, starters) do
    root = Netsplit.Node.project().root

    outlines =
      for {module, file} <- files,
          File.exists?(file),
          outline = Outline.read(file),
          path = Path.relative_to(outline.source, root),
          not vendored?(path) do
        Map.merge(outline, %{
          module: module,
          path: path,
          facts: Enum.uniq_by(outline.facts, &elem(&1, 0))
        })
      end

    # Sort supervisors first: they set libraries up, whereas other modules only use them.
    outlines = Enum.sort_by(outlines, &{not supervises?(&1), &1.path, &1.line})

    landmarks =
      for {library, uses} <- @library_usage_patterns,
          place = Enum.find_value(uses, &first_use(outlines, &1)),
          into: %{application: application_place(outlines, starters)},
          do: {library, place}

    children =
      for outline <- Enum.reverse(outlines),
          supervises?(outline),
          {{:atom, atom}, line} <- outline.facts,
          String.starts_with?(Atom.to_string(atom), "Elixir."),
          into: %{},
          do: {atom, location_in(outline, line)}

    %{
      modules: Map.new(outlines, &{&1.module, start_place(&1)}),
      landmarks: landmarks,
      children: children,
      words: atom_classes(outlines)
    }
  end

  # Builds the table for `classify_atom/1`. A library's module name never counts as a name chosen
  # by the user, even if the user's code mentions it.
  defp atom_classes(outlines) do
    atoms =
      for %{facts: facts} <- outlines,
          find_line(facts, &registers_name?/1),
          {{:atom, atom}, _} <- facts,
          uniq: true,
          do: atom

    modules = MapSet.new(:code.all_available(), &to_string(elem(&1, 0)))
    names = for atom <- atoms, Atom.to_string(atom) not in modules, do: {inspect(atom), :name}
    Map.new(names ++ for(%{module: module} <- outlines, do: {inspect(module), :module}))
  end

  defp registers_name?({:call, module, name, _}), do: {module, name} in @registration_calls
  defp registers_name?(fact), do: fact in [{:atom, :global}, {:atom, :via}]

  # A library that is compiled with the project is still a dependency.
  defp vendored?(path), do: path =~ ~r{\A(apps/[^/]+/)?(vendor\w*|third[_-]party)/}

  defp supervises?(%{facts: facts}),
    do:
      find_line(
        facts,
        &match?({:call, Supervisor, name, _} when name in [:start_link, :init], &1)
      ) !=
        nil

  defp start_place(%{facts: facts} = outline) do
    line =
      find_line(
        facts,
        &match?({:call, module, name, _} when {module, name} in @registration_calls, &1)
      ) ||
        find_line(facts, &starts_behaviour?/1) ||
        find_line(facts, &match?({:def, :start_link, _}, &1)) ||
        find_line(facts, &match?({:def, :init, _}, &1))

    location_in(outline, line || outline.line)
  end

  defp starts_behaviour?({:call, module, name, _}) when name in [:start_link, :start],
    do: module in [GenServer, Agent, Supervisor, GenStateMachine, :gen_server, :gen_statem]

  defp starts_behaviour?(_fact), do: false

  defp application_place(outlines, starters) do
    case Enum.find(outlines, &(&1.module in starters)) do
      nil ->
        %{path: "mix.exs", line: 1}

      outline ->
        location_in(outline, find_line(outline.facts, &(&1 == {:def, :start, 2})) || outline.line)
    end
  end

  defp first_use(outlines, {module, names}) do
    Enum.find_value(outlines, fn outline ->
      line =
        find_line(
          outline.facts,
          &Enum.any?(names, fn name -> match?({:call, ^module, ^name, _}, &1) end)
        )

      line && location_in(outline, line)
    end)
  end

  defp first_use(outlines, module) do
    Enum.find_value(outlines, fn outline ->
      line =
        find_line(outline.facts, &(&1 == {:atom, module} or match?({:call, ^module, _, _}, &1)))

      line && refine_line(location_in(outline, line), module)
    end)
  end

  # Debug info gives an atom the line of its enclosing expression. Searches the source from there
  # for the exact line.
  defp refine_line(%{path: path, line: line} = place, atom) do
    word = ~r/^[^#]*#{Regex.escape(inspect(atom))}(?!\w|\.[A-Z])/

    with {:ok, text} <- File.read(Path.expand(path, Netsplit.Node.project().root)),
         lines = text |> String.split("\n") |> Enum.drop(line - 1),
         offset when offset != nil <- Enum.find_index(lines, &(&1 =~ word)) do
      %{place | line: line + offset}
    else
      _ -> place
    end
  end

  defp find_line(facts, wanted?),
    do: Enum.find_value(facts, fn {fact, line} -> if wanted?.(fact), do: line end)

  defp location_in(outline, line), do: %{path: outline.path, line: max(line, 1)}
end
