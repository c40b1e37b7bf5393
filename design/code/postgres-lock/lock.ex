defmodule MyApp.Thing do
  @moduledoc """
  A per-key lock in Postgres: callers on all nodes wait for the same key, and work on different
  keys runs concurrently.

      MyApp.Thing.run("account-1", fn -> withdraw("account-1", 20) end)

  The lock is released when the transaction ends, including when the node dies. Only the
  transaction's writes are protected, so do not call other services in it. Keep the work short:
  once it has run a query, `CREATE INDEX CONCURRENTLY` may have to wait for it.

  Calls may nest. In a transaction of the caller, the key is held until that transaction ends, and
  its timeout applies. REPEATABLE READ is refused. Use SERIALIZABLE for all callers or for none.
  """

  alias MyApp.Repo

  @lock "SELECT pg_try_advisory_xact_lock(hashtextextended($1, 0))"
  # In a transaction, a SELECT keeps its snapshot until the next statement. This one takes none.
  @drop_snapshot "SHOW transaction_isolation"

  @doc """
  Runs the work in a transaction that holds the key, and returns `{:ok, result}`.

  Raises if the key is not free within `:wait` (5,000 ms), as when two callers nest keys in opposite
  orders. After `:timeout` (60,000 ms) the key is freed and the writes are rolled back, but the work
  goes on: its next query raises, or else `{:error, :rollback}` is returned.
  """
  @spec run(String.t() | integer | atom, function, keyword) :: {:ok, term} | {:error, term}
  def run(key, work, options \\ []) when key != nil do
    deadline = System.monotonic_time(:millisecond) + Keyword.get(options, :wait, 5_000)
    attempt("thing:#{key}", work, deadline, Keyword.get(options, :timeout, 60_000))
  end

  # Waits between attempts, not in Postgres: callers of one busy key would take the whole pool.
  defp attempt(key, work, deadline, timeout) do
    locked = fn ->
      if Repo.query!(@lock, [key]).rows == [[true]] do
        # At that level the snapshot is older than the lock, and lacks the last holder's writes.
        if Repo.query!(@drop_snapshot).rows == [["repeatable read"]],
          do:
            raise(ArgumentError, "#{key} cannot be locked at REPEATABLE READ: use READ COMMITTED")

        {:ok, work.()}
      end
    end

    case Repo.transaction(locked, timeout: timeout) do
      {:ok, nil} ->
        if System.monotonic_time(:millisecond) > deadline, do: raise("#{key} is still locked")
        Process.sleep(10 + :rand.uniform(40))
        attempt(key, work, deadline, timeout)

      {:ok, result} ->
        result

      {:error, reason} ->
        {:error, reason}
    end
  end
end
