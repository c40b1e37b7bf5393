defmodule Netsplit.Database.Guard do
  @moduledoc """
  Keeps the application on the scratch databases, at two levels.

  A Repo's configuration is redirected after `init/2` and `:url` have been applied. Below that,
  each connection of Postgrex, and in a project on SQLite of Exqlite, is redirected or refused, which
  also covers `:configure`, notifications and connections without a Repo.
  """

  alias Netsplit.Database.{Relay, SQLite, Target}
  alias Netsplit.Patch

  @type route :: %{
          optional(:pool_limit) => pos_integer,
          owner: String.t(),
          repos: [String.t()],
          sources: [Target.t()],
          scratch: Target.t()
        }

  @postgres Ecto.Adapters.Postgres
  @sqlite Ecto.Adapters.SQLite3
  @storage [storage_up: 1, storage_down: 1, storage_status: 1]

  @doc "The module that reads and sets the database in an adapter's options, if the lab supports it."
  @spec targets(module) :: module | nil
  def targets(adapter), do: Map.get(%{@postgres => Target, @sqlite => SQLite.Target}, adapter)

  @doc "Without `sandbox`, each Repo gets an ordinary pool, so that transactions commit."
  @spec install(%{routes: [route], sandbox: boolean}) :: nil
  def install(%{routes: routes} = settings) do
    :persistent_term.put(__MODULE__, settings)
    Netsplit.Fence.permit(Enum.flat_map(routes, & &1.scratch.addresses))
    adapters = Enum.map(repos(), & &1.__adapter__())

    [
      {Ecto.Repo.Supervisor, [init_config: 4, runtime_config: 4], :repo_config},
      {@postgres, @storage, :storage},
      {Postgrex.Protocol, [connect: 1], :connect}
    ]
    |> Enum.filter(fn {module, _, _} -> @postgres in adapters or Patch.exists?(module) end)
    |> Enum.each(fn {module, names, hook} -> Patch.wrap(module, names, {__MODULE__, hook}) end)

    if @sqlite in adapters do
      Patch.wrap(@sqlite, @storage, {__MODULE__, :storage})
      SQLite.Driver.install()
    end

    # Tests that start peer nodes copy the application environment to them.
    for route <- routes, name <- route.repos, repo = Module.concat([name]) do
      application = repo.config()[:otp_app]
      env = Application.get_env(application, repo, [])
      env = targets(repo.__adapter__()).rename(env, route.scratch.database)
      Application.put_env(application, repo, env, persistent: true)
    end

    nil
  end

  @doc "What `adopt/1` needs to guard another VM in the same way. Nil before `install/1`."
  @spec export() :: map | nil
  def export, do: :persistent_term.get(__MODULE__, nil)

  @doc "Gives a peer node the routes. It must also repeat this module's patches."
  @spec adopt(map) :: :ok
  def adopt(settings), do: :persistent_term.put(__MODULE__, settings)

  @doc "Asks each Repo which database it is connected to."
  @spec verify(map) :: nil
  def verify(_) do
    for route <- routes(), name <- route.repos do
      query = & &1.query!(targets(&1.__adapter__()).current_query(), [], log: false)
      %{rows: [[database]]} = Netsplit.Database.with_repo(Module.concat([name]), query)

      if database != route.scratch.database do
        raise "#{name} is connected to the database #{database}, not to the scratch database."
      end
    end

    nil
  end

  @doc false
  @spec repo_config(atom, [term], function) :: {:ok, keyword} | :ignore
  def repo_config(_name, [type, repo, _application, options] = arguments, original) do
    with {:ok, config} <- apply(original, arguments) do
      # A name that is built from the node or the working directory differs between VMs.
      route =
        if Keyword.take(options, [:url, :database]) == [],
          do: Enum.find(routes(), &(inspect(repo) in &1.repos))

      targets = targets(repo.__adapter__())

      cond do
        route = targets && (route || route_of(targets.of(config))) ->
          config = config |> targets.put(route.scratch) |> log_in(repo, route) |> pool()
          {:ok, if(targets == Target, do: limit(config, route), else: SQLite.Locks.pool(config))}

        type != :supervisor ->
          {:ok, config}

        # It starts as under `mix test`, and `connect/3` fails each of its connections.
        targets == Target and unnamed?(Target.of(config)) ->
          {:ok, pool(config)}

        # Another driver may be unguarded, and connect without the name of a database.
        targets != Target and unnamed?(config) ->
          :ignore

        targets ->
          raise refuse(%{repo: inspect(repo), target: targets.of(config)})

        true ->
          raise refuse(%{repo: inspect(repo), adapter: inspect(repo.__adapter__())})
      end
    end
  end

  @doc false
  @spec connect(atom, [keyword], function) :: term
  def connect(_name, [options], original) do
    if options[:netsplit_admin] do
      original.(options)
    else
      with {:ok, options} <- redirect(Target, options),
           do: tap(original.(options), &Relay.report/1)
    end
  end

  @doc "The options of a connection with its scratch database, or an error. A refusal is also reported."
  @spec redirect(module, keyword) :: {:ok, keyword} | {:error, Exception.t()}
  def redirect(targets, options) do
    target = targets.of(options)

    cond do
      route = route_of(target) ->
        {:ok, targets.put(options, route.scratch)}

      unnamed?(target) ->
        {:error, ArgumentError.exception("missing the :database key in options")}

      true ->
        {:error, refuse(%{target: target})}
    end
  end

  defp unnamed?(options), do: options[:database] in [nil, ""]

  # `mix ecto.create` and `mix ecto.drop` in a test helper find nothing to do.
  @doc false
  @spec storage(atom, [keyword], function) :: :up | {:error, atom}
  def storage(name, [options], original) do
    {:module, adapter} = Function.info(original, :module)
    with {:error, refusal} <- redirect(targets(adapter), options), do: raise(refusal)

    case name do
      :storage_up -> {:error, :already_up}
      :storage_down -> {:error, :already_down}
      :storage_status -> :up
    end
  end

  @spec repos() :: [module]
  def repos, do: for(route <- routes(), name <- route.repos, do: Module.concat([name]))

  defp routes, do: :persistent_term.get(__MODULE__).routes

  defp route_of(target) do
    Enum.find(routes(), fn route ->
      target.database == route.scratch.database or
        Enum.any?(route.sources, &Target.same?(&1, target))
    end)
  end

  # The user of a replica has no rights in a database that the primary's user created.
  defp log_in(config, repo, %{owner: owner}) do
    if inspect(repo) == owner do
      config
    else
      keys = [:username, :password, :ssl]
      Keyword.drop(config, keys) ++ Keyword.take(Module.concat([owner]).config(), keys)
    end
  end

  defp pool(config) do
    if :persistent_term.get(__MODULE__).sandbox or config[:pool] != Ecto.Adapters.SQL.Sandbox do
      config
    else
      size = min(config[:pool_size] || 10, 10)
      Keyword.merge(config, pool: DBConnection.ConnectionPool, pool_size: size)
    end
  end

  defp limit(config, %{pool_limit: limit}) do
    size = min(config[:pool_size] || 10, limit)
    config |> Keyword.delete(:pool_count) |> Keyword.put(:pool_size, size)
  end

  defp limit(config, _route), do: config

  defp refuse(details) do
    Netsplit.Control.emit(:database_refused, details)
    RuntimeError.exception("Netsplit refused a connection to a database that it did not create.")
  end
end
