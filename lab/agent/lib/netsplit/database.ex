defmodule Netsplit.Database do
  @moduledoc """
  Runs in a VM of its own, which never starts the application. It uses the application's driver and
  credentials to create, migrate, query and drop the scratch databases of PostgreSQL.
  `Netsplit.Database.SQLite` has the same for SQLite.
  """

  alias Netsplit.Database.{Guard, Target}

  @compile {:no_warn_undefined, [Ecto.Migrator, Postgrex, Postgrex.Protocol, Postgrex.Utils]}

  @doc "Describes the Repos that `applications` define or configure, without connecting."
  @spec repos(%{applications: [String.t()]}) :: [map]
  def repos(%{applications: names}) do
    env = Enum.flat_map(names, &Application.get_all_env(String.to_atom(&1)))
    lists = for name <- names, do: {name, Application.get_env(String.to_atom(name), :ecto_repos)}
    listed = Enum.flat_map(lists, &List.wrap(elem(&1, 1)))

    for module <- Enum.uniq(listed ++ Enum.sort(Keyword.keys(env)) ++ Netsplit.Node.modules()),
        repo?(module),
        do: describe(module, for({name, list} <- lists, module in List.wrap(list), do: name))
  end

  defp repo?(module), do: exports?(module, __adapter__: 0, config: 0, get_dynamic_repo: 0)

  @doc "Does not load the module."
  @spec exports?(atom, [{atom, arity}]) :: boolean
  def exports?(module, functions) do
    with path when is_list(path) <- :code.which(module),
         {:ok, {_, [exports: exports]}} <- :beam_lib.chunks(path, [:exports]) do
      functions -- exports == []
    else
      _ -> false
    end
  end

  defp describe(repo, listed_by) do
    known = %{
      name: inspect(repo),
      adapter: inspect(repo.__adapter__()),
      listed: listed_by != [],
      listedBy: listed_by
    }

    try do
      config = repo.config()
      targets = Guard.targets(repo.__adapter__())

      Map.merge(known, %{
        configured: config[:database] != nil,
        application: config[:otp_app],
        priv: config[:priv] || "priv/#{Macro.underscore(List.last(Module.split(repo)))}",
        readOnly: not function_exported?(repo, :insert, 2),
        target: targets && targets.of(config),
        versionsTable: config[:migration_source] || "schema_migrations"
      })
    rescue
      error ->
        frames = Enum.take_while(__STACKTRACE__, &(elem(&1, 0) != __MODULE__))
        Map.put(known, :error, Exception.format(:error, error, frames))
    end
  end

  @doc "Opens one connection under the name `id`; without `database`, to the maintenance database."
  @spec connect(%{id: String.t(), repo: String.t(), database: String.t() | nil}) :: nil
  def connect(%{id: id, repo: name, database: database}) do
    repo = Module.concat([name])
    config = repo.config()
    {:ok, _} = repo.__adapter__().ensure_all_started(config, :temporary)
    database = database || config[:maintenance_database] || "postgres"
    Netsplit.Fence.permit(Target.of(config).addresses)

    options =
      config
      |> Target.put(%{Target.of(config) | database: database})
      |> Keyword.drop([:name, :pool, :pool_count, :after_connect, :configure])
      |> Keyword.merge(netsplit_admin: true, pool_size: 1, backoff_type: :stop, max_restarts: 0)

    # A pool would only log why it cannot connect.
    probe = Task.async(fn -> Postgrex.Protocol.connect(Postgrex.Utils.default_opts(options)) end)
    with {:error, error} <- Task.await(probe, :infinity), do: raise(Exception.message(error))

    {:ok, _} =
      Agent.start(fn ->
        {:ok, pool} = Postgrex.start_link(options)
        :persistent_term.put({__MODULE__, id}, pool)
      end)

    nil
  end

  @spec query(%{id: String.t(), sql: String.t()}) :: [[String.t() | nil]]
  def query(%{id: id, sql: sql}) do
    pool = :persistent_term.get({__MODULE__, id})
    Postgrex.query!(pool, sql, [], timeout: :infinity, queue_target: 60_000).rows || []
  end

  @doc """
  Creates a database as `mix ecto.create` would. When the control channel closes, the statements of
  `drop` are tried on the connection `id` until one succeeds.
  """
  @spec create(%{id: String.t(), repo: String.t(), database: String.t(), drop: [String.t()]}) ::
          nil
  def create(%{id: id, repo: name, database: database, drop: drop}) do
    repo = Module.concat([name])
    config = Target.put(repo.config(), %{Target.of(repo.config()) | database: database})
    drop_at_halt(id, drop)

    case repo.__adapter__().storage_up(Keyword.put(config, :timeout, 120_000)) do
      :ok -> nil
      {:error, reason} -> raise if(is_binary(reason), do: reason, else: inspect(reason))
    end
  end

  @doc "Like `create/1`, with a statement that copies a database."
  @spec copy(%{id: String.t(), sql: String.t(), drop: [String.t()]}) :: nil
  def copy(%{id: id, sql: sql, drop: drop}) do
    drop_at_halt(id, drop)
    query(%{id: id, sql: sql})
    nil
  end

  defp drop_at_halt(id, drop) do
    creator = self()

    Netsplit.Control.before_halt(fn ->
      monitor = Process.monitor(creator)
      receive do: ({:DOWN, ^monitor, _, _, _} -> Enum.any?(drop, &succeeds?(id, &1)))
    end)
  end

  defp succeeds?(id, sql) do
    is_list(query(%{id: id, sql: sql}))
  catch
    _, _ -> false
  end

  @doc "Starts the Repo alone while `function` runs."
  @spec with_repo(module, (module -> result)) :: result when result: term
  def with_repo(repo, function) do
    # The Repo is linked to this process, and its exit must not end the request.
    Process.flag(:trap_exit, true)

    # With `default_dynamic_repo:`, its functions would address another Repo, which is not started.
    former = repo.put_dynamic_repo(repo)
    outcome = Ecto.Migrator.with_repo(repo, function, mode: :temporary)
    repo.put_dynamic_repo(former)

    case outcome do
      {:ok, result, _started} ->
        result

      {:error, reason} ->
        raise "#{inspect(repo)} does not start: #{Exception.format_exit(reason)}"
    end
  end
end
