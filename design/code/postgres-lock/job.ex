defmodule MyApp.Thing do
  @moduledoc """
  Periodic work that runs once per period in the whole cluster, under a lock in Postgres.

      {MyApp.Thing, every: :timer.hours(1)}

  Periods follow the database's clock, so restarts do not shift them. Each node checks at least
  once a minute whether the work has run in the current period. A run that fails or loses its node
  is rolled back and retried, so its effects outside the database must be idempotent.
  An OS command that it has started keeps running, and can overlap the retry.

  The work is one transaction. Once it has run a query, `CREATE INDEX CONCURRENTLY` may have to
  wait for it, so hand work that takes minutes to a job queue. A run is rolled back after an hour.
  """

  use GenServer, shutdown: :brutal_kill
  require Logger
  alias MyApp.Repo

  @run_timeout :timer.hours(1)
  @check_timeout 15_000
  # With these settings, Postgres frees the lock of a lost machine after 20 seconds, not two hours.
  @keepalive """
  SELECT set_config('tcp_keepalives_idle', '5', true),
    set_config('tcp_keepalives_interval', '5', true), set_config('tcp_user_timeout', '20000', true)
  """
  @lock "SELECT pg_try_advisory_xact_lock(hashtext('MyApp.Thing'))"
  # In a transaction, a SELECT keeps its snapshot until the next statement. This one takes none.
  @drop_snapshot "SHOW transaction_isolation"
  @due """
  INSERT INTO "thing_runs" AS t (job, started_at) VALUES ('thing', now())
  ON CONFLICT (job) DO UPDATE SET started_at = now()
  WHERE floor(extract(epoch FROM t.started_at) * 1000 / $1::bigint)
    < floor(extract(epoch FROM now()) * 1000 / $1::bigint)
  """

  @doc "Starts the schedule. `:every` is the period in milliseconds."
  @spec start_link(every: pos_integer) :: GenServer.on_start()
  def start_link(options), do: GenServer.start_link(__MODULE__, options, name: __MODULE__)

  @doc "Runs the work now, outside the schedule, unless it is running already."
  @spec run() :: {:ok, term} | {:error, :busy}
  def run, do: locked(&work/0)

  defp work do
    # Replace this with the work.
    Logger.info("MyApp.Thing ran")
  end

  # The lock is released when the transaction ends, including when the node dies.
  defp locked(function) do
    attempt = fn ->
      Repo.query!(@keepalive)

      if Repo.query!(@lock).rows == [[true]] do
        Repo.query!(@drop_snapshot)
        {:ok, function.()}
      else
        {:error, :busy}
      end
    end

    with {:ok, result} <- Repo.transaction(attempt, timeout: @run_timeout), do: result
  end

  @impl true
  def init(options) do
    Process.flag(:trap_exit, true)
    {:ok, schedule(Keyword.fetch!(options, :every))}
  end

  # In a task, a crash of the work or of a process that it links to ends only this run.
  @impl true
  def handle_info(:run, every) do
    task = Task.async(fn -> run_if_due(every) end)
    result = Task.yield(task, @run_timeout) || Task.shutdown(task, :brutal_kill)
    if result in [nil, {:exit, :killed}], do: Logger.error("#{inspect(__MODULE__)} timed out")
    {:noreply, schedule(every)}
  end

  def handle_info(_other, every), do: {:noreply, every}

  defp run_if_due(every) do
    # A query in a transaction has no timeout of its own, and a lost primary never replies.
    {:ok, deadline} = :timer.kill_after(@check_timeout)

    locked(fn ->
      if Repo.query!(@due, [every]).num_rows == 1 do
        :timer.cancel(deadline)
        work()
      end
    end)
  rescue
    # Ecto's sandbox, in tests.
    DBConnection.OwnershipError -> :ok
  catch
    kind, reason -> Logger.error(Exception.format(kind, reason, __STACKTRACE__))
  end

  defp schedule(every) do
    Process.send_after(self(), :run, min(div(every, 4), :timer.minutes(1)))
    every
  end
end
