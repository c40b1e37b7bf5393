defmodule Netsplit.Node do
  @moduledoc "Loads, starts and stops the user's application in this VM."

  @type project :: %{applications: [atom], root: Path.t(), cache: Path.t()}

  # They hold no state of the application, or are slow to start.
  @kept ~w(asn1 crypto public_key ssl inets telemetry db_connection postgrex ecto ecto_sql
           tzdata ex_unit mix logger runtime_tools os_mon sasl)a

  @baseline {__MODULE__, :baseline}

  @doc "The user's own applications, where they were compiled, and a cache that is kept between runs."
  @spec project() :: project
  def project, do: :persistent_term.get(__MODULE__)

  @doc "The modules of the user's own applications."
  @spec modules() :: [module]
  def modules, do: Enum.flat_map(project().applications, &Application.spec(&1, :modules))

  @doc "Sets up the code path and the configuration as `mix run --no-start` does."
  @spec load(map) :: nil
  def load(%{paths: paths, config: config} = project) do
    prepend_paths(paths)
    Mix.start()
    Netsplit.ProjectFile.load(project.projectFile)
    Netsplit.Drill.Tooling.put_declared(project.declared)
    put_project(project)
    Netsplit.Fence.SQLite.install()
    Netsplit.Secrets.report_after(fn -> configure(config) end)
    {:ok, _} = Application.ensure_all_started(:logger)
    isolate(project)
    disable_endpoints(project().applications)
    nil
  end

  # Since OTP 26 the code server can list a directory once, rather than try it for each module.
  defp prepend_paths(paths) do
    reversed = for path <- Enum.reverse(paths), do: String.to_charlist(path)
    cache = if function_exported?(:code, :add_pathsa, 2), do: [:cache], else: []
    apply(:code, :add_pathsa, [reversed | cache])
  end

  @doc "Turns off discovery. `mix test` calls only this, because browser tests need their endpoint."
  @spec isolate(map) :: nil
  def isolate(project) do
    put_project(project)
    Enum.each(project().applications, &Application.load/1)
    Netsplit.Cluster.replace_discovery()
    nil
  end

  @spec put_project(map) :: :ok
  defp put_project(%{applications: names, root: root, cache: cache}) do
    applications = Enum.map(names, &String.to_atom/1)
    :persistent_term.put(__MODULE__, %{applications: applications, root: root, cache: cache})
  end

  @spec start(map) :: nil
  def start(_), do: Netsplit.Fence.boot(&start_applications/0)

  defp start_applications do
    Netsplit.Patch.verify()
    mark()

    for application <- project().applications do
      with {:error, {failed, reason}} <- Application.ensure_all_started(application) do
        # The controller replies first, and then logs the exit.
        started()
        raise "Could not start application #{failed}: #{Application.format_error(reason)}"
      end
    end

    Netsplit.TestHelper.start(Netsplit.Database.Guard.repos())
    nil
  end

  @doc "Notes the state that `stop/1` returns to."
  @spec mark() :: :ok
  def mark, do: :persistent_term.put(@baseline, state())

  @doc "It stops growing while a boot waits."
  @spec loaded_modules(map) :: non_neg_integer
  def loaded_modules(_), do: length(:erlang.loaded())

  @doc "The applications that a release starts as permanent, so that their exit ends the node."
  @spec permanent(map) :: [atom]
  def permanent(_), do: Enum.reduce(project().applications, [], &with_dependencies/2)

  @doc "Adds an application and those that it needs to `found`."
  @spec with_dependencies(atom, [atom]) :: [atom]
  def with_dependencies(application, found) do
    if application in found do
      found
    else
      needed = Application.spec(application, :applications) || []
      Enum.reduce(needed, [application | found], &with_dependencies/2)
    end
  end

  @doc "Stops what `start/1` started, or `only` some of it, and undoes what would make the next start differ."
  @spec stop(map) :: nil
  def stop(options) do
    before = :persistent_term.get(@baseline)
    %{level: level} = :logger.get_primary_config()
    :logger.set_primary_config(:level, :none)
    Netsplit.TestHelper.stop()
    # Applications are listed in reverse order of their start.
    stopped = options[:only] || started() -- (before.started ++ @kept)
    for name <- started(), name in stopped, do: Application.stop(name)
    :logger.set_primary_config(:level, level)

    now = state()
    Enum.each(now.log_handlers -- before.log_handlers, &:logger.remove_handler/1)
    for id <- now.telemetry -- before.telemetry, do: apply(:telemetry, :detach, [id])

    for {application, env} <- before.env, now.env[application] != env do
      for {key, _} <- now.env[application], do: Application.delete_env(application, key)
      Application.put_all_env([{application, env}])
    end

    nil
  end

  @doc "The CLI has removed the files that the node created."
  @spec files_removed(map) :: nil
  def files_removed(_) do
    Netsplit.Files.Copy.forget()
    nil
  end

  @spec eval(%{code: String.t()}) :: String.t()
  def eval(%{code: code}) do
    {value, _} = Code.eval_string(code)
    inspect(value, limit: :infinity, printable_limit: :infinity)
  end

  defp state do
    started = started()
    handlers = if :telemetry in started, do: apply(:telemetry, :list_handlers, [[]]), else: []

    %{
      started: started,
      log_handlers: :logger.get_handler_ids(),
      telemetry: Enum.map(handlers, & &1.id),
      env: Map.new(project().applications, &{&1, Enum.sort(Application.get_all_env(&1))})
    }
  end

  defp started, do: for({name, _, _} <- Application.started_applications(:infinity), do: name)

  defp configure(config) do
    files = [config, Path.join(Path.dirname(config), "runtime.exs")]

    for file <- files, File.exists?(file), reduce: [] do
      earlier ->
        read = Config.Reader.read!(file, env: Mix.env(), target: Mix.target())
        merged = Config.Reader.merge(earlier, read)
        Application.put_all_env(merged, persistent: true)
        merged
    end
  end

  defp disable_endpoints(applications) do
    Application.put_env(:phoenix, :serve_endpoints, false, persistent: true)

    for application <- applications,
        {key, options} <- Application.get_all_env(application),
        Keyword.keyword?(options),
        Keyword.has_key?(options, :http) or Keyword.has_key?(options, :https),
        endpoint?(key) do
      disabled = Keyword.merge(options, server: false, watchers: [], force_watchers: false)
      Application.put_env(application, key, disabled, persistent: true)
    end
  end

  defp endpoint?(key),
    do: is_atom(key) and Code.ensure_loaded?(key) and function_exported?(key, :__sockets__, 0)
end
