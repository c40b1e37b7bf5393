defmodule Netsplit.Reach do
  @moduledoc """
  Describes the project's code, so that the CLI can tell which tests and calls reach a change. It
  runs in the VM of `mix test`, before the application starts.
  """

  alias Netsplit.Cache
  alias Netsplit.Reach.{Compiled, Written}
  alias Netsplit.Record.Modules

  @doc """
  Describes the modules, source files and tests. `former` has the previous contents of the changed
  Elixir files. Paths are relative to the project root.
  """
  @spec describe(%{former: [%{path: Path.t(), text: String.t()}]}) :: map
  def describe(%{former: former}) do
    modules = Netsplit.Node.modules() |> in_parallel(&describe_module/1) |> Enum.concat()
    {tests, scripts} = test_files()
    paths = Enum.uniq(for(%{path: path} <- modules, path =~ ~r/\.exs?$/, do: path) ++ scripts)
    former = read(%{files: former})
    removed = for %{units: units} <- former, unit <- units, do: unit.module
    own = MapSet.new(Enum.map(modules, & &1.name) ++ removed)

    %{
      modules: Enum.map(modules, &keep_project_references(&1, own)),
      files: in_parallel(Enum.uniq(paths ++ tests), &describe_source/1),
      former: former,
      tests: tests,
      configured: modules_in_config(own),
      starts:
        for(
          name <- own_applications(),
          {module, _} <- [application_callback(name)],
          do: inspect(module)
        )
    }
  end

  @doc "Describes source texts. It needs no Mix, so it runs on any node."
  @spec read(%{files: [%{path: Path.t(), text: String.t()}]}) :: [map]
  def read(%{files: files}),
    do: for(%{path: path, text: text} <- files, do: Map.put(Written.read(text), :path, path))

  defp own_applications, do: Netsplit.Node.project().applications
  defp application_callback(application), do: Application.spec(application, :mod)

  defp in_parallel(items, fun),
    do: for({:ok, result} <- Task.async_stream(items, fun, timeout: :infinity), do: result)

  defp describe_module(module) do
    for {_, beam, _} <- [:code.get_object_code(module)] do
      key = {:erlang.md5(beam), Compiled.module_info(:md5)}
      found = Cache.fetch("#{module}.reach", key, fn -> Compiled.read(beam) end)
      resources = Enum.map(found.resources, &external_resource_path(&1, module))
      routes = routes(found.kind, module)

      Map.merge(found, %{
        path: Modules.relative_path(found.path),
        resources: resources,
        routes: routes
      })
    end
  end

  # A relative path starts at the directory of the module's application.
  defp external_resource_path(path, module) do
    directory = Mix.Project.deps_paths()[Application.get_application(module)]
    Modules.relative_path(Path.expand(path, directory || File.cwd!()))
  end

  defp describe_source(path) do
    text = with {:ok, text} <- File.read(path), do: text, else: (_ -> "")
    key = {:erlang.md5(text), Written.module_info(:md5)}
    name = "#{Base.encode16(:erlang.md5(path))}.written"
    Map.put(Cache.fetch(name, key, fn -> Written.read(text) end), :path, path)
  end

  defp keep_project_references(module, own) do
    functions =
      for function <- module.functions do
        calls = for [name, _] = call <- function.calls, name in own, do: call
        %{function | calls: calls, mentions: Enum.filter(function.mentions, &(&1 in own))}
      end

    routes =
      for route <- module.routes,
          do: update_in(route.modules, &Enum.filter(&1, fn m -> m in own end))

    %{module | functions: functions, routes: routes}
  end

  defp routes(:endpoint, endpoint) do
    for {path, socket, _} <- endpoint.__sockets__(),
        do: %{path: path <> "/*rest", modules: [inspect(socket)], takesForms: false}
  end

  defp routes(:router, router) do
    for %{path: path, plug: plug} = route <- router.__routes__() do
      view =
        with live when is_tuple(live) <- route[:metadata][:phoenix_live_view], do: elem(live, 0)

      # A library's plug gets the application's module as an option.
      modules =
        for atom <- atoms_in_term([plug, view, route[:plug_opts]]), atom != nil, do: inspect(atom)

      path = if route[:verb] == :*, do: path <> "/*rest", else: path
      %{path: path, modules: modules, takesForms: view == nil}
    end
  rescue
    # Not a Phoenix router. Without routes, any request may reach every module it mentions.
    _ -> []
  end

  defp routes(_kind, _module), do: []

  defp modules_in_config(own) do
    for {application, _, _} <- Application.loaded_applications(),
        {key, value} <- Application.get_all_env(application),
        modules = for(atom <- atoms_in_term(value), inspect(atom) in own, do: inspect(atom)),
        modules != [] do
      %{isOwn: application in own_applications(), key: inspect(key), modules: modules}
    end
  end

  defp atoms_in_term(atom) when is_atom(atom), do: [atom]
  defp atoms_in_term([head | tail]), do: atoms_in_term(head) ++ atoms_in_term(tail)
  defp atoms_in_term(tuple) when is_tuple(tuple), do: atoms_in_term(Tuple.to_list(tuple))
  defp atoms_in_term(%{} = map), do: atoms_in_term(Map.to_list(map))
  defp atoms_in_term(fun) when is_function(fun), do: [Function.info(fun)[:module]]
  defp atoms_in_term(_other), do: []

  # The files that `mix test` runs, and the other scripts beside them, which tests may load.
  defp test_files do
    found =
      case Mix.Project.apps_paths() do
        nil ->
          [own_test_files()]

        paths ->
          for {app, path} <- paths, do: Mix.Project.in_project(app, path, &own_test_files/1)
      end

    {tests, scripts} = Enum.unzip(found)
    {Enum.concat(tests), Enum.concat(scripts)}
  end

  defp own_test_files(_project \\ nil) do
    config = Mix.Project.config()

    find =
      &Enum.flat_map(config[:test_paths] || ["test"], fn at -> Path.wildcard("#{at}/**/#{&1}") end)

    tests =
      case config[:test_load_filters] do
        nil ->
          find.(config[:test_pattern] || "*_test.exs")

        filters ->
          Enum.filter(
            find.(config[:test_pattern] || "*.{ex,exs}"),
            &matches_load_filter?(filters, &1)
          )
      end

    relative = &Enum.map(&1, fn path -> Modules.relative_path(Path.expand(path)) end)
    {relative.(tests), relative.(find.("*.{ex,exs}") -- tests)}
  end

  defp matches_load_filter?(filters, file) do
    Enum.any?(filters, fn
      filter when is_function(filter) -> filter.(file)
      filter when is_binary(filter) -> filter == file
      filter -> file =~ filter
    end)
  end
end
