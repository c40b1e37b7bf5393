defmodule Mix.Tasks.Netsplit.Build do
  @moduledoc """
  Runs `mix compile` and describes the project to the CLI. With `--then-test` it goes on to the
  tests, unless it has compiled something: that runs code, which may have started anything.
  `--from=` names the user's build.
  """
  use Mix.Task

  @impl true
  @spec run([String.t()]) :: :ok
  def run(arguments) do
    Netsplit.Fence.MixStart.lower()
    paths = for {name, Mix.SCM.Path} <- Mix.Project.deps_scms(), do: name
    paths = Map.take(Mix.Project.deps_paths(), paths)
    sources = %{deps: Mix.Project.deps_path(), paths: Enum.sort(Map.values(paths))}
    Netsplit.Secrets.report()
    Netsplit.Control.pause(:sources, sources)

    config = Mix.Project.config()
    own = Mix.Project.apps_paths() || %{config[:app] => "."}
    ebin = &Path.join([Mix.Project.build_path(), "lib", to_string(&1), "ebin"])

    for "--from=" <> theirs <- arguments, {name, directory} <- Map.merge(paths, own) do
      Netsplit.UserBuild.adopt("#{theirs}/lib/#{name}", Path.dirname(ebin.(name)), directory)
    end

    compiled? = not unchanged?(Mix.Task.run("compile", []))
    for name <- Map.keys(own) ++ Mix.Project.deps_apps(), do: list_modules(name, ebin.(name))

    describe = fn {name, path} ->
      %{name: name, directory: Path.expand(path), ebin: ebin.(name)}
    end

    built = %{
      applications: Enum.map(own, describe),
      paths:
        for path <- Map.drop(paths, Map.keys(own)) do
          Map.put(describe.(path), :isPackage, package?(path))
        end,
      dependencies: Enum.map(Mix.Project.deps_apps() -- Map.keys(own), ebin),
      consolidated: Mix.Project.consolidation_path(),
      config: Path.expand(config[:config_path]),
      aliases: Netsplit.Database.Aliases.read(),
      projectFile: Netsplit.ProjectFile.compile(),
      waits: "--then-test" in arguments and not compiled?
    }

    if built.waits do
      Netsplit.Control.pause(:built, built)
      Mix.Tasks.Netsplit.Test.run([])
    else
      Netsplit.Control.emit(:built, built)
    end
  end

  # Mix has loaded each dependency's project, and does not evaluate its file again.
  @spec package?({atom, Path.t()}) :: boolean
  defp package?({name, path}) do
    File.regular?(Path.join(path, "mix.exs")) and
      Mix.Project.in_project(name, path, fn _ -> Mix.Project.config()[:package] != nil end)
  end

  # Mix finds an application's modules with a glob, so it lists none below a path such as `shop[1]`.
  defp list_modules(name, ebin) do
    file = Path.join(ebin, "#{name}.app")

    with true <- String.contains?(ebin, ["[", "{", "*", "?"]),
         {:ok, [{:application, ^name, keys}]} <- :file.consult(file),
         [] <- keys[:modules] do
      beams = ebin |> File.ls!() |> Enum.filter(&String.ends_with?(&1, ".beam")) |> Enum.sort()
      modules = Enum.map(beams, &String.to_atom(Path.basename(&1, ".beam")))
      term = {:application, name, List.keystore(keys, :modules, 0, {:modules, modules})}
      File.write!(file, :unicode.characters_to_binary(:io_lib.format(~c"~tp.~n", [term])))
    end
  end

  defp unchanged?([_ | _] = children), do: Enum.all?(children, &unchanged?/1)
  defp unchanged?(result), do: match?({:noop, _}, result)
end

defmodule Mix.Tasks.Netsplit.Test do
  @moduledoc "Runs `mix test` with the seeds of its alias, and waits for the CLI before and after."
  use Mix.Task

  @impl true
  @spec run([String.t()]) :: :ok
  def run(_) do
    Process.register(self(), __MODULE__)
    Netsplit.Fence.MixStart.lower()
    Mix.Task.run("compile", [])
    Netsplit.Control.pause(:mix_paused, :started)
    Netsplit.Fence.SQLite.install()
    reload_temporary_paths()
    Netsplit.Secrets.report_after(fn -> Mix.Task.run("app.config", []) end)
    Netsplit.Control.pause(:mix_paused, :loaded)
    if Mix.Project.umbrella?(), do: seed()
    Mix.Task.run("netsplit.test_application", :persistent_term.get(__MODULE__).arguments)
    Netsplit.Control.pause(:mix_paused, :tested)
  end

  # Mix has read the configuration with the shell's `TMPDIR`, and the fence has now set the run's.
  defp reload_temporary_paths do
    config = Mix.Project.config()[:config_path]
    files = Enum.filter(Mix.Project.config_files(), &String.ends_with?(&1, ".exs"))

    if File.exists?(config) and Enum.any?(files, &(File.read!(&1) =~ ~r/tmp_dir|TMPDIR/)) do
      read = Config.Reader.read!(config, env: Mix.env(), target: Mix.target())
      Application.put_all_env(read, persistent: true)
    end
  end

  @doc "Sets the arguments of `mix test`, during the pause `:loaded`."
  @spec put_arguments(%{arguments: [String.t()], seeds: [map]}) :: nil
  def put_arguments(plan) do
    :persistent_term.put(__MODULE__, plan)
    nil
  end

  @doc "Runs the tasks that `planSeeds` of `lab/database/migrations.ts` chose for this project."
  @spec seed() :: :ok
  def seed do
    for %{application: name, tasks: tasks} <- :persistent_term.get(__MODULE__).seeds,
        to_string(name) == to_string(Mix.Project.config()[:app]),
        [task | arguments] <- tasks do
      Netsplit.Patch.verify()
      # `Mix.Task.run/2` would expand an alias of the same name once more.
      module = Mix.Task.get!(task)

      for requirement <- Mix.Task.requirements(module),
          [needed | options] = OptionParser.split(requirement),
          do: Mix.Task.run(needed, options)

      module.run(arguments)
    end

    :ok
  end
end

defmodule Mix.Tasks.Netsplit.TestApplication do
  @moduledoc "Runs the tests of one application. In an umbrella, Mix calls it for each child."
  use Mix.Task

  @recursive true

  @impl true
  @spec run([String.t()]) :: term
  def run(arguments) do
    Mix.Tasks.Netsplit.Test.seed()
    Netsplit.Patch.verify()
    Mix.Tasks.Test.run(arguments)
  end
end
