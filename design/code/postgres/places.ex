defmodule MyApp.Thing do
  @moduledoc """
  A limited number of places in each room, stored in Postgres. A place never expires.
  Sort the rooms of one transaction, or two transactions can deadlock.
  """

  alias MyApp.Repo

  @type id :: String.t() | integer | atom

  @lock """
  SELECT current_setting('transaction_isolation'), current_setting('default_transaction_isolation')
  FROM pg_advisory_xact_lock(hashtextextended($1, 0))
  """
  @holders ~s|SELECT holder FROM "thing" WHERE room = $1 ORDER BY holder|
  @count """
  SELECT count(*), coalesce(bool_or(holder = $2), false) FROM "thing" WHERE room = $1
  """
  @join ~s|INSERT INTO "thing" (room, holder) VALUES ($1, $2)|
  @leave ~s|DELETE FROM "thing" WHERE room = $1 AND holder = $2|

  @doc """
  Takes one of the room's `limit` places. A holder who has one keeps it.
  Raises at REPEATABLE READ, and at SERIALIZABLE unless that is the database's default.
  """
  @spec join(id, id, non_neg_integer) :: {:ok, :joined} | {:error, :full}
  def join(room, holder, limit) when is_integer(limit) do
    place = [text(room), text(holder)]

    take = fn ->
      lock(text(room))
      [[taken, holds?]] = Repo.query!(@count, place).rows

      if holds? or taken < limit do
        if not holds?, do: Repo.query!(@join, place)
        {:ok, :joined}
      else
        {:error, :full}
      end
    end

    # A refusal has written nothing, and a rollback would also abort the caller's transaction.
    with {:ok, result} <- Repo.transaction(take), do: result
  end

  @doc "Frees the holder's place."
  @spec leave(id, id) :: :ok
  def leave(room, holder) do
    Repo.query!(@leave, [text(room), text(holder)])
    :ok
  end

  @doc "Who has a place in the room."
  @spec holders(id) :: [String.t()]
  def holders(room), do: List.flatten(Repo.query!(@holders, [text(room)]).rows)

  # Above READ COMMITTED, the snapshot is older than the lock, and the count misses other callers.
  # Postgres detects that only if all of them are SERIALIZABLE.
  defp lock(room) do
    case Repo.query!(@lock, ["thing:#{room}"]).rows do
      [["read committed", _default]] -> :ok
      [["serializable", "serializable"]] -> :ok
      [[level, _default]] -> raise "the limit needs a READ COMMITTED transaction, not #{level}"
    end
  end

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
