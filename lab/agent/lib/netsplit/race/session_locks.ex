defmodule Netsplit.Race.SessionLocks do
  @moduledoc """
  Finds PostgreSQL's session-level advisory locks that are still held by a connection which has
  gone back to its pool. A dedicated connection, or a pool of one, may keep a lock by design.
  """

  alias Netsplit.Race.Pause

  @lock_holders_sql """
  SELECT pid FROM pg_locks JOIN pg_stat_activity USING (pid)
  WHERE locktype = 'advisory' AND granted AND (state = 'idle' OR pid = pg_backend_pid())
  """

  @doc "Records the connection of a statement that asked for a session lock."
  @spec note(String.t(), term, keyword, term) :: term
  def note(sql, {:pool_ref, pool, _, _, holder, _}, options, {:ok, _, %{connection_id: id}, _}) do
    if Keyword.get(options, :pool_size, 1) > 1 and takes_session_lock?(sql) do
      side = Pause.side()
      lock = %{pool: pool, holder: holder, owner: self(), side: side, stack: Pause.stack()}
      Pause.put_in_run({__MODULE__, id}, lock)
      if side == :b, do: Process.put(__MODULE__, lock)
    end
  end

  def note(_sql, _connection, _options, _reply), do: nil

  defp takes_session_lock?(sql) do
    String.contains?(sql, ["advisory_lock", "ADVISORY_LOCK"]) and
      sql =~ ~r/\bpg_(try_)?advisory_lock(_shared)?\s*\(/i
  end

  @doc """
  Skips one connection after call `b` has taken a lock, as other traffic would. An idle pool hands
  out its connections in turn, so an unlock could reach the right one by luck in every run.
  """
  @spec rotate_pool() :: term
  def rotate_pool do
    lock = Process.get(__MODULE__)

    if lock && checked_in?(lock) && Process.delete(__MODULE__),
      do: apply(DBConnection, :run, [lock.pool, & &1, [queue: false]])
  catch
    # The pool has no idle connection to skip.
    _, _ -> nil
  end

  @doc """
  Returns the side and stack trace of each lock that this schedule leaked into this node's pools.
  """
  @spec left() :: [%{side: Pause.side(), stack: [map]}]
  def left do
    for {id, lock} <- Pause.all_in_run(__MODULE__),
        checked_in?(lock) and [id] in lock_holder_pids(lock.pool),
        do: Map.take(lock, [:side, :stack])
  end

  # DBConnection gives the holder, an ETS table, to the process that checks the connection out.
  defp checked_in?(lock), do: :ets.info(lock.holder, :owner) != lock.owner

  defp lock_holder_pids(pool) do
    apply(Postgrex, :query!, [pool, @lock_holders_sql, []]).rows
  catch
    # A pool that has stopped holds no locks.
    _, _ -> []
  end
end
