defmodule Mix.Tasks.Netsplit.Build do
  @moduledoc "Runs `mix compile` and describes the project to the CLI."
  use Mix.Task

  @impl true
  @spec run([String.t()]) :: :ok
  def run(_) do
    Mix.Task.run("compile", [])
    config = Mix.Project.config()
    own = Map.merge(siblings(), Mix.Project.apps_paths() || %{config[:app] => "."})
    ebin = &Path.join([Mix.Project.build_path(), "lib", to_string(&1), "ebin"])

    applications =
      for {name, path} <- own, do: %{name: name, directory: Path.expand(path), ebin: ebin.(name)}

    Netsplit.Control.emit(:built, %{
      applications: applications,
      dependencies: Enum.map(Mix.Project.deps_apps() -- Map.keys(own), ebin),
      consolidated: Mix.Project.consolidation_path(),
      config: Path.expand(config[:config_path]),
      aliases: Netsplit.Database.Aliases.read()
    })
  end

  # A path dependency outside `deps` that Mix compiles is the user's own code, as in a poncho project.
  defp siblings do
    for {name, Mix.SCM.Path} <- Mix.Project.deps_scms(),
        path = Mix.Project.deps_paths()[name],
        File.exists?(Path.join(path, "mix.exs")),
        not String.starts_with?(path, Mix.Project.deps_path() <> "/"),
        into: %{},
        do: {name, path}
  end
end

defmodule Mix.Tasks.Netsplit.Test do
  @moduledoc "Runs `mix test` without its alias, and waits for the CLI before and after."
  use Mix.Task

  @impl true
  @spec run([String.t()]) :: :ok
  def run(arguments) do
    Process.register(self(), __MODULE__)
    Mix.Task.run("app.config", [])
    pause(:loaded)
    Mix.Task.run("netsplit.test_application", arguments)
    pause(:tested)
  end

  @spec resume(map) :: nil
  def resume(_) do
    send(__MODULE__, {__MODULE__, :resume})
    nil
  end

  defp pause(stage) do
    Netsplit.Control.emit(:mix_paused, stage)
    receive do: ({__MODULE__, :resume} -> :ok)
  end
end

defmodule Mix.Tasks.Netsplit.TestApplication do
  @moduledoc "Runs the tests of one application. In an umbrella, Mix calls it for each child."
  use Mix.Task

  @recursive true

  @impl true
  @spec run([String.t()]) :: term
  def run(arguments) do
    Netsplit.Patch.verify()
    Mix.Tasks.Test.run(arguments)
  end
end
