defmodule MyApp.Thing do
  @moduledoc """
  A limited number of places in each room, stored in Postgres. A place never expires.
  """

  alias MyApp.Repo

  @type id :: String.t() | integer | atom

  @lock "SELECT pg_advisory_xact_lock(hashtextextended($1, 0))"
  @holders ~s|SELECT holder FROM "thing" WHERE room = $1 ORDER BY holder|
  @join """
  INSERT INTO "thing" (room, holder) SELECT $1, $2
  WHERE (SELECT count(*) < $3 OR bool_or(holder = $2) FROM "thing" WHERE room = $1)
  ON CONFLICT (room, holder) DO UPDATE SET holder = excluded.holder
  """
  @leave ~s|DELETE FROM "thing" WHERE room = $1 AND holder = $2|

  @doc "Takes one of the room's `limit` places. A holder who has one keeps it."
  @spec join(id, id, non_neg_integer) :: {:ok, :joined} | {:error, :full}
  def join(room, holder, limit) when is_integer(limit) do
    take = fn ->
      Repo.query!(@lock, ["thing:#{text(room)}"])
      joined = Repo.query!(@join, [text(room), text(holder), limit])
      if joined.num_rows == 1, do: {:ok, :joined}, else: {:error, :full}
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

  defp text(id) when id != nil, do: to_string(id)
end
