defmodule Netsplit.Database.Aliases do
  @moduledoc """
  Reads the Mix aliases and paths that determine where `mix ecto.migrate` finds migrations. Runs
  inside a Mix task.
  """

  @type project :: %{application: atom, aliases: %{atom => [[String.t()]]}, dependencies: [map]}

  @doc "The aliases of the project and its children, and the directory of each application."
  @spec read() :: %{projects: [project], directories: %{atom => Path.t()}, ownTasks: [String.t()]}
  def read do
    children =
      for {name, path} <- Mix.Project.apps_paths() || [],
          do: Mix.Project.in_project(name, path, fn _ -> current_project() end)

    paths = Map.merge(Mix.Project.deps_paths(), Mix.Project.apps_paths() || %{})
    directories = Map.new(paths, fn {name, path} -> {name, Path.relative_to_cwd(path)} end)
    projects = [current_project() | children]
    %{projects: projects, directories: directories, ownTasks: Enum.flat_map(projects, &tasks/1)}
  end

  defp tasks(%{application: name}) do
    for {:ok, files} <- [File.ls(Path.join(Mix.Project.build_path(), "lib/#{name}/ebin"))],
        "Elixir.Mix.Tasks." <> _ = file <- files,
        do: Mix.Task.task_name(String.to_atom(Path.rootname(file)))
  end

  defp current_project do
    config = Mix.Project.config()

    aliases =
      for {name, tasks} <- config[:aliases] || [], into: %{} do
        {name, for(task <- List.wrap(tasks), do: split_arguments(task))}
      end

    %{
      application: config[:app],
      aliases: aliases,
      dependencies: Netsplit.Drill.Tooling.declared()
    }
  end

  defp split_arguments(task) when not is_binary(task), do: ["a function"]

  # Tolerate an unclosed quote: Mix itself reports it only when the alias runs.
  defp split_arguments(task) do
    OptionParser.split(task)
  rescue
    RuntimeError -> []
  end
end
