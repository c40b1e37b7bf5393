defmodule MyApp.Thing do
  @moduledoc """
  A lock for each key, in Postgres, for as long as a job runs. No transaction stays open, and a
  crash frees the lock.

      MyApp.Thing.run("report-1", fn -> build("report-1") end)

  Each key in use takes one connection per node, outside the pool: allow for them in
  `max_connections`. Connect directly to Postgres: PgBouncer in transaction mode would give the
  lock to others.

  The caller is killed about a second after its session ends, or after ten seconds without an
  answer. A failover frees the key at once, so two jobs can overlap for that long: guard their
  writes with a version or a unique index. An OS command can outlive the lock: see `Watchdog`.
  """

  alias MyApp.Repo
  alias MyApp.Thing.Nesting
  alias MyApp.Thing.Watchdog

  @lock "SELECT pg_try_advisory_lock(hashtextextended($1, 0))"
  # Half of the time after which Postgres ends a silent session.
  @silence 10_000
  # No reconnect: a new session would not hold the lock.
  @connection [
    pool: DBConnection.ConnectionPool,
    pool_size: 1,
    backoff_type: :stop,
    max_restarts: 0,
    timeout: @silence,
    queue_target: @silence,
    # Without these, Postgres keeps the lock of a lost machine for over two hours.
    parameters: [
      tcp_keepalives_idle: "5",
      tcp_keepalives_interval: "5",
      tcp_user_timeout: "20000"
    ]
  ]

  @doc """
  Waits for the key, runs the work, and returns its result. Waiters have no order, and calls may
  nest. Raises if the key is not free within `:wait` milliseconds (1 hour, or pass `:infinity`).

  Raises in a transaction, which would commit after the key is released: start it inside the work.
  """
  @spec run(String.t() | integer | atom, function, keyword) :: term
  def run(key, work, options \\ []) when key != nil do
    name = "thing:#{key}"
    wait = Keyword.get(options, :wait, :timer.hours(1))
    deadline = if wait != :infinity, do: System.monotonic_time(:millisecond) + wait

    cond do
      Nesting.token(name) -> work.()
      Repo.in_transaction?() -> raise ArgumentError, "lock #{name} before the transaction starts"
      true -> queue(name, Nesting.holding(name, work), deadline)
    end
  end

  # Callers on this node take turns first, so that only one of them opens a connection.
  defp queue(name, work, deadline) do
    case :global.trans({name, self()}, fn -> locked(name, work, deadline) end, [node()], 0) do
      {:ok, result} ->
        result

      _aborted_or_granted_too_late ->
        pause(name, deadline)
        queue(name, work, deadline)
    end
  end

  defp locked(name, work, deadline) do
    options = Repo.config() |> Keyword.delete(:max_lifetime) |> Keyword.merge(@connection)
    child = Supervisor.child_spec({Postgrex, options}, restart: :temporary)

    # A linked connection would end the caller before the watchdog finds what the work has started.
    {:ok, supervisor} = DynamicSupervisor.start_link([])

    try do
      {:ok, connection} = DynamicSupervisor.start_child(supervisor, child)
      asked = acquire(connection, name, deadline)
      lease = %{asked: asked, lasts: @silence, renew: fn -> ping(connection) end}
      # A closed connection has released the lock, so the watchdog kills the work at once.
      Watchdog.run(lease, work, connection)
    after
      # The lock is released when the session ends.
      Process.unlink(supervisor)
      DynamicSupervisor.stop(supervisor)
    end
  end

  # Polls: a statement that waits for the lock holds a snapshot, and `CREATE INDEX CONCURRENTLY`
  # on any table waits until that is gone.
  defp acquire(connection, name, deadline) do
    asked = System.monotonic_time(:millisecond)

    if Postgrex.query!(connection, @lock, [name]).rows == [[true]] do
      asked
    else
      pause(name, deadline)
      acquire(connection, name, deadline)
    end
  end

  defp pause(name, deadline) do
    now = System.monotonic_time(:millisecond)
    if deadline && now > deadline, do: raise("#{name} is still locked")
    Process.sleep(50 + :rand.uniform(100))
  end

  # In a process of its own: stopping the watchdog during a query would crash the connection.
  defp ping(connection) do
    :erpc.call(node(), Postgrex, :query!, [connection, "SELECT 1", []], @silence)
    :ok
  catch
    _kind, _reason -> :lost
  end
end
