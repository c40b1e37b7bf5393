defmodule MyApp.Repo do
  use Ecto.Repo, otp_app: :my_app, adapter: Ecto.Adapters.Postgres
end

defmodule SqlCase do
  @moduledoc """
  Each test gets an empty database and a pool of ten connections. `@describetag recipe: :order` runs
  that recipe's migrations and starts its children.
  """

  use ExUnit.CaseTemplate
  alias MyApp.Repo

  using do
    quote do
      import ExUnit.CaptureLog
      import SqlCase
      alias MyApp.Repo
    end
  end

  setup context do
    Application.put_env(:my_app, Repo, server() ++ [database: "app", pool_size: 10, log: false])
    start_supervised!({Postgrex, server() ++ [database: "postgres", name: :admin]})

    if admin("SELECT 1 FROM pg_database WHERE datname = 'app'") == [],
      do: admin("CREATE DATABASE app")

    admin("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'app'")
    end_outage()
    sql("DROP SCHEMA public CASCADE")
    sql("CREATE SCHEMA public")
    start_supervised!({Phoenix.PubSub, name: MyApp.PubSub})

    if recipe = context[:recipe] do
      migrate(recipe, :up)
      if context[:start] != false, do: start_children(recipe)
    end

    :ok
  end

  def server do
    [
      hostname: System.fetch_env!("PGHOST"),
      port: String.to_integer(System.fetch_env!("PGPORT")),
      username: System.fetch_env!("PGUSER"),
      password: System.fetch_env!("PGPASSWORD")
    ]
  end

  def migrate(recipe, direction) do
    for file <- Path.wildcard("#{recipe}/priv/repo/migrations/*.exs") do
      [_, name] = Regex.run(~r/defmodule (\S+)/, File.read!(file))
      :ok = apply(Ecto.Migrator, direction, [Repo, 1, Module.concat([name]), [log: false]])
    end
  end

  def start_children(recipe) do
    {children, _} = Code.eval_file("#{recipe}/children.exs")
    for child <- children, do: start_supervised!(child, restart: :temporary)
  end

  def sql(statement, values \\ []), do: Repo.query!(statement, values).rows

  @doc "Runs a statement outside the repo's pool and database."
  def admin(statement), do: Postgrex.query!(:admin, statement, []).rows

  @doc "The results of `count` callers that run at once, each with its number."
  def concurrently(count, function) do
    1..count |> Enum.map(&Task.async(fn -> function.(&1) end)) |> Task.await_many(:infinity)
  end

  @doc "The result of a call inside a transaction, which must be able to go on and commit."
  def in_transaction(call) do
    {:ok, {result, [[1]]}} = Repo.transaction(fn -> {call.(), sql("SELECT 1")} end)
    result
  end

  @doc "The result of a call that must not wait for an open transaction which has run `statement`."
  def beside(statement, call) do
    work = blocked_work()
    other = Task.async(fn -> Repo.transaction(fn -> {sql(statement), work.()} end) end)
    assert_receive {:working, worker}

    result =
      in_transaction(fn -> sql("SELECT set_config('lock_timeout', '1s', true)") && call.() end)

    finish(worker, :ok)
    Task.await(other, :infinity)
    result
  end

  @doc "Sends a process the message of its timer, and returns when it has handled it."
  def tick(server, message) do
    send(server, message)
    :sys.get_state(server, :infinity)
  end

  @doc "Asks again until the answer is truthy. For state in the database, which sends no event."
  def eventually(function), do: function.() || receive(after: (10 -> eventually(function)))

  @doc "Work that tells the test `{:working, pid}`, and returns what `finish/2` sends it."
  def blocked_work do
    test = self()

    fn ->
      send(test, {:working, self()})
      receive do: ({:finish, result} -> result)
    end
  end

  def finish(worker, result), do: send(worker, {:finish, result})

  @doc "Starts a caller, and returns when it has run into something that makes it wait."
  def waiting(function) do
    task = Task.async(function)
    sleeping = {:current_function, {Process, :sleep, 1}}
    eventually(fn -> Process.info(task.pid, :current_function) == sleeping end)
    task
  end

  def outages, do: [:read_only, :unreachable, :repo_stopped, :sandbox]

  @doc "Runs the function while writes fail in one of the ways of `outages/0`."
  def during(outage, function) do
    stop_supervised!(Repo)

    case outage do
      :read_only ->
        admin("ALTER DATABASE app SET default_transaction_read_only = on")
        start_supervised!(Repo)

      :unreachable ->
        admin("ALTER DATABASE app ALLOW_CONNECTIONS false")
        start_supervised!({Repo, queue_interval: 50})

      :sandbox ->
        start_supervised!({Repo, pool: Ecto.Adapters.SQL.Sandbox})
        Ecto.Adapters.SQL.Sandbox.mode(Repo, :manual)

      :repo_stopped ->
        :ok
    end

    result = function.()
    end_outage()
    result
  end

  defp end_outage do
    stop_supervised(Repo)
    admin("ALTER DATABASE app RESET ALL")
    admin("ALTER DATABASE app ALLOW_CONNECTIONS true")
    start_supervised!(Repo)
  end
end
