defmodule MyApp.Thing do
  @moduledoc """
  A cluster-wide concurrency limit for each client, with slots stored in Postgres.

  `id` must be unique to one connection or job. Its slot expires after a minute, so that a crash
  frees it: call `take/3` again every 20 seconds, and stop if that fails.

  After you lower `limit`, every renewal fails while the client holds more slots than that. Call
  `release/2` as soon as one fails, or all holders can stop, not only those above the limit.
  """

  alias MyApp.Repo

  @typedoc "Stored as text, so an integer or an atom is the same id as its string."
  @type id :: String.t() | charlist | integer | atom

  @lock """
  SELECT current_setting('transaction_isolation'), current_setting('default_transaction_isolation')
  FROM pg_advisory_xact_lock(hashtextextended($1, 0))
  """
  # `now()` would be the start of the caller's transaction.
  @expire ~s|DELETE FROM "thing" WHERE client = $1 AND held_until < clock_timestamp()|
  @take """
  INSERT INTO "thing" (client, id, held_until)
  SELECT $1, $2, clock_timestamp() + interval '1 minute'
  WHERE (SELECT count(*) FROM "thing" WHERE client = $1 AND id <> $2) < $3
  ON CONFLICT (client, id) DO UPDATE SET held_until = excluded.held_until
  """
  # Waiting for a locked row could deadlock with a caller that deletes in another order.
  @clean """
  DELETE FROM "thing" WHERE (client, id) IN
    (SELECT client, id FROM "thing" WHERE held_until < now() FOR UPDATE SKIP LOCKED)
  """

  @doc """
  Takes or renews one of the client's `limit` slots.
  Raises at REPEATABLE READ, and at SERIALIZABLE unless that is the database's default.
  """
  @spec take(id, id, non_neg_integer) :: {:ok, :taken} | {:error, :full}
  def take(client, id, limit) when is_integer(limit) do
    client = text(client)

    take = fn ->
      lock(client)
      Repo.query!(@expire, [client])
      taken = Repo.query!(@take, [client, text(id), limit])
      if taken.num_rows == 1, do: {:ok, :taken}, else: {:error, :full}
    end

    # A refusal needs no rollback, which would also abort the caller's transaction.
    with {:ok, result} <- Repo.transaction(take), do: result
  end

  @doc "Frees a slot before it expires."
  @spec release(id, id) :: :ok
  def release(client, id) do
    Repo.query!(~s|DELETE FROM "thing" WHERE client = $1 AND id = $2|, [text(client), text(id)])
    :ok
  end

  @doc "Deletes the expired slots of all clients, and returns their number. Call it daily."
  @spec clean() :: non_neg_integer
  def clean, do: Repo.query!(@clean, []).num_rows

  # Above READ COMMITTED, the snapshot is older than the lock, and the count misses other callers.
  # Postgres detects that only if all of them are SERIALIZABLE.
  defp lock(client) do
    case Repo.query!(@lock, ["thing:#{client}"]).rows do
      [["read committed", _default]] -> :ok
      [["serializable", "serializable"]] -> :ok
      [[level, _default]] -> raise "the limit needs a READ COMMITTED transaction, not #{level}"
    end
  end

  # `:inet.ntoa/1` returns a charlist. Other lists raise, because two can give the same text.
  defp text([_ | _] = id), do: for(char <- id, into: "", do: <<char::utf8>>)
  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
