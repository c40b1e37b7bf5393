defmodule Netsplit.Database.Migrations do
  @moduledoc """
  Loads the structure dump and runs the migrations on a scratch database, as Ecto's Mix tasks do.
  """

  @compile {:no_warn_undefined, [Ecto.Migrator]}

  @type plan :: %{
          repo: String.t(),
          priv: Path.t(),
          structure: %{directory: Path.t(), file: Path.t() | nil} | nil,
          steps: [%{paths: [Path.t()], prefix: String.t() | nil}]
        }

  @dump_loader_programs %{Ecto.Adapters.Postgres => "psql", Ecto.Adapters.SQLite3 => "sqlite3"}

  @doc "The program that `ecto.load` needs for the plan's dump, if it is not on the PATH."
  @spec missing_loader(plan) :: String.t() | nil
  def missing_loader(%{repo: name, priv: priv, structure: structure}) do
    repo = Module.concat([name])
    program = @dump_loader_programs[repo.__adapter__()]

    if structure && File.exists?(dump_path(repo, priv, structure)) &&
         !System.find_executable(program),
       do: program
  end

  @spec run(plan) :: %{found: boolean, empty: [Path.t()], others: [Path.t()]}
  def run(%{repo: name, priv: priv, structure: structure, steps: steps}) do
    Netsplit.Database.MigrationCache.install()
    repo = Module.concat([name])
    loaded? = structure != nil and load_structure_dump(repo, priv, structure)

    for %{paths: paths, prefix: prefix} <- steps, Enum.any?(paths, &has_migrations?/1) do
      Netsplit.Database.with_repo(
        repo,
        &migrate(&1, Enum.map(paths, fn p -> resolve_path(p) end), prefix)
      )
    end

    planned = steps |> Enum.flat_map(& &1.paths) |> Enum.uniq()
    {present, empty} = Enum.split_with(planned, &has_migrations?/1)
    siblings = for name <- list_directory(resolve_path(priv)), do: Path.join(priv, name)

    %{
      found: loaded? or present != [],
      empty: if(loaded?, do: [], else: empty),
      others: Enum.filter(siblings -- planned, &(&1 =~ ~r/migrat[^\/]*$/ and has_migrations?(&1)))
    }
  end

  @doc """
  Runs or reverts one migration from its source `text`. `file` supplies the version, and need not
  exist.
  """
  @spec step(%{
          repo: String.t(),
          prefix: String.t() | nil,
          file: Path.t(),
          text: String.t(),
          up: boolean
        }) :: nil
  def step(%{repo: name, prefix: prefix, file: file, text: text, up: up?}) do
    {version, _} = Integer.parse(Path.basename(file))
    Code.put_compiler_option(:ignore_module_conflict, true)
    [{module, _} | _] = Enum.reverse(Code.compile_string(text, file))
    arguments = [version, module, [log: false, prefix: prefix]]
    run = &apply(Ecto.Migrator, if(up?, do: :up, else: :down), [&1 | arguments])

    case Netsplit.Database.with_repo(Module.concat([name]), run) do
      :ok -> nil
      _already -> raise "another migration has the version #{version}"
    end
  end

  defp dump_path(repo, priv, %{directory: directory, file: file}) do
    path = repo.config()[:dump_path]

    resolve_path(
      file || (path && join_if_relative(directory, path)) || Path.join(priv, "structure.sql")
    )
  end

  defp load_structure_dump(repo, priv, structure) do
    config = repo.config()
    dump = dump_path(repo, priv, structure)

    load = fn ->
      repo.__adapter__().structure_load(resolve_path(priv), Keyword.put(config, :dump_path, dump))
    end

    File.exists?(dump) and
      case Netsplit.Fence.Programs.for_lab(load) do
        {:ok, _} -> true
        {:error, output} -> raise output
      end
  end

  defp join_if_relative(directory, path),
    do: if(Path.type(path) == :absolute, do: path, else: Path.join(directory, path))

  defp migrate(repo, paths, nil), do: Ecto.Migrator.run(repo, paths, :up, all: true, log: false)

  defp migrate(repo, paths, prefix) do
    schema = String.replace(prefix, "\"", "\"\"")
    repo.query!(~s(CREATE SCHEMA IF NOT EXISTS "#{schema}"), [], log: false)
    Ecto.Migrator.run(repo, paths, :up, all: true, log: false, prefix: prefix)
  end

  # Fall back to the project root: a node's working directory may lack build-only directories such
  # as `deps`.
  defp resolve_path(path) do
    here = Path.expand(path)
    if File.exists?(here), do: here, else: Path.expand(path, Netsplit.Node.project().root)
  end

  defp has_migrations?(path) do
    directory = resolve_path(path)

    Enum.any?(list_directory(directory), fn name ->
      name =~ ~r/^\d+_.*\.exs$/ or has_migrations?(Path.join(directory, name))
    end)
  end

  defp list_directory(directory) do
    case File.ls(directory) do
      {:ok, names} -> Enum.sort(names)
      {:error, _} -> []
    end
  end
end
