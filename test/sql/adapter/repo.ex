# The part of Ecto.Repo that the templates and the lab use: configuration, plain SQL, transactions
# and dynamic repos.
defmodule Ecto.Repo do
  defmacro __using__(options) do
    quote do
      def __adapter__, do: unquote(options[:adapter])
      def config, do: config(:runtime, [])
      def child_spec(options), do: %{id: __MODULE__, start: {__MODULE__, :start_link, [options]}}

      def start_link(options \\ []),
        do: Postgrex.start_link(Keyword.put_new(config(:supervisor, options), :name, __MODULE__))

      defp config(type, options) do
        app = unquote(options[:otp_app])
        {:ok, config} = Ecto.Repo.Supervisor.init_config(type, __MODULE__, app, options)
        config
      end

      @default unquote(options[:default_dynamic_repo]) || __MODULE__
      def get_dynamic_repo, do: Process.get({__MODULE__, :dynamic_repo}, @default)
      def put_dynamic_repo(name), do: Process.put({__MODULE__, :dynamic_repo}, name) || @default

      # As in Ecto, a read-only repo lacks this function.
      if !unquote(options[:read_only]),
        do: def(insert(_struct, _options), do: raise("no schemas"))

      def query!(sql, values \\ [], options \\ []),
        do: Ecto.Repo.query!(get_dynamic_repo(), sql, values, options)

      def transaction(function, options \\ []),
        do: Ecto.Repo.transaction(get_dynamic_repo(), function, options)

      def rollback(reason), do: throw({:rollback, reason})
      def in_transaction?, do: Process.get({:transaction, get_dynamic_repo()}) != nil
      def checked_out?, do: in_transaction?()
    end
  end

  def query!(repo, sql, values, options) do
    case Process.get({:transaction, repo}) do
      nil -> Postgrex.query!(pool!(repo), sql, values, options)
      connection -> Postgrex.execute!(connection, sql, values, options)
    end
  end

  def transaction(repo, function, options) do
    if Process.get({:transaction, repo}),
      do: nested(function),
      else: Postgrex.Pool.checkout(pool!(repo), options, &outermost(repo, &1, function))
  end

  defp outermost(repo, connection, function) do
    DBConnection.begin(connection)
    Process.put({:transaction, repo}, connection)
    result = nested(function)
    failed = Process.get(:transaction_failed)
    if !failed, do: DBConnection.commit(connection)
    with {:ok, _} when failed == true <- result, do: {:error, :rollback}
  after
    Process.delete({:transaction, repo})
    if Process.delete(:transaction_failed), do: DBConnection.rollback(connection)
  end

  # There are no savepoints: a rollback at any depth fails the whole transaction.
  defp nested(function) do
    {:ok, function.()}
  catch
    kind, reason ->
      Process.put(:transaction_failed, true)

      case {kind, reason} do
        {:throw, {:rollback, reason}} -> {:error, reason}
        _ -> :erlang.raise(kind, reason, __STACKTRACE__)
      end
  end

  defp pool!(repo),
    do: Process.whereis(repo) || raise("could not lookup Ecto repo #{inspect(repo)}")
end

defmodule Ecto.Repo.Supervisor do
  # As in Ecto, init/2 overrides the environment and the options, and :url overrides all three.
  def init_config(type, repo, app, options) do
    config = [otp_app: app] ++ Keyword.merge(Application.get_env(app, repo, []), options)
    init? = function_exported?(repo, :init, 2)

    with {:ok, config} <- if(init?, do: repo.init(type, config), else: {:ok, config}) do
      {url, config} = Keyword.pop(config, :url)
      {:ok, Keyword.merge(config, if(url, do: parse(URI.parse(url)), else: []))}
    end
  end

  defp parse(%URI{host: host, port: port, path: "/" <> database, userinfo: userinfo}) do
    [username, password] = String.split(userinfo, ":")
    [hostname: host, port: port, database: database, username: username, password: password]
  end
end

defmodule Ecto.Adapters.Postgres do
  # The driver sends a query in several packets, and would wait 40 ms for each acknowledgement.
  def ensure_all_started(_config, _mode) do
    Application.put_env(:kernel, :inet_default_connect_options, nodelay: true)
    {:ok, []}
  end

  def storage_up(config), do: administer(config, ~s|CREATE DATABASE "#{config[:database]}"|)
  def storage_down(config), do: administer(config, ~s|DROP DATABASE "#{config[:database]}"|)

  defp administer(config, sql) do
    {:ok, driver} = Postgrex.connect(Keyword.put(config, :database, "postgres"))
    Postgrex.execute!({driver, :infinity}, sql, [])
    :pgsql.terminate(driver)
  rescue
    error in Postgrex.Error -> {:error, error.message}
  end
end

defmodule Ecto.Adapters.SQL.Sandbox do
  def mode(repo, :manual), do: GenServer.call(repo, :manual)
end
