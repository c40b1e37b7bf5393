defmodule MyApp.Thing do
  @moduledoc """
  Runs a child on the one node whose connection holds an advisory lock in Postgres.

      {MyApp.Thing, MyApp.Nightly}

  Each node keeps a dedicated connection and asks every second. Postgres can free the lock before
  its holder knows, as in a failover. The holder stops its child within five seconds and kills it
  after two more, so a new one waits eight before it starts the child. A paused VM notices nothing,
  and OS commands keep running, so work that must never happen twice needs a check in the database.

  A node whose child keeps crashing gives up the lock, and competes again.

  Connect directly to Postgres: PgBouncer in transaction mode would give the lock to others.
  """

  use Supervisor
  require Logger
  alias MyApp.Thing.Candidate

  # On every node, `:handover` must exceed `:silence` and `:shutdown` together. Raise it first.
  @times [interval: 1_000, silence: 5_000, shutdown: 2_000, handover: 8_000]
  # The last two columns identify the session: after a reconnect, the handover starts again.
  @lock """
  SELECT pg_try_advisory_lock(hashtext('MyApp.Thing')),
    pg_backend_pid(), pg_postmaster_start_time()::text
  """
  @connection [
    name: __MODULE__.Lock,
    pool_size: 1,
    timeout: 5_000,
    queue_target: 5_000,
    backoff_max: 3_000,
    # A replica would grant the same lock a second time.
    target_server_type: :primary,
    parameters: [
      tcp_keepalives_idle: "5",
      tcp_keepalives_interval: "5",
      tcp_user_timeout: "20000"
    ]
  ]

  @doc "Competes for the lock, and runs `child` while this node holds it."
  @spec start_link(Candidate.child()) :: Supervisor.on_start()
  def start_link(child), do: Supervisor.start_link(__MODULE__, child, name: __MODULE__)

  @doc "Whether this node runs the child."
  @spec leader?() :: boolean
  def leader?, do: Candidate.token(__MODULE__) != nil

  # Stopped in reverse order: first the child, then the connection that has the lock.
  @impl true
  def init(child) do
    options = Keyword.drop(MyApp.Repo.config(), [:pool, :backoff_min, :max_lifetime])
    start = {Candidate, :start_link, [__MODULE__, child, @times]}

    children = [
      {Postgrex, Keyword.merge(options, @connection)},
      %{id: Candidate, start: start, shutdown: :infinity}
    ]

    Supervisor.init(children, strategy: :one_for_one)
  end

  @doc false
  @spec claim(String.t()) :: {:ok, list} | {:error, :held}
  def claim(_id) do
    case query(@lock) do
      [[true | session]] -> {:ok, session}
      _held_or_disconnected -> {:error, :held}
    end
  end

  @doc false
  @spec release(String.t()) :: term
  def release(_id), do: query("SELECT pg_advisory_unlock_all()::text")

  defp query(sql) do
    Postgrex.query!(__MODULE__.Lock, sql, []).rows
  rescue
    error -> Logger.warning("#{inspect(__MODULE__)} cannot lead: #{Exception.message(error)}")
  end
end
