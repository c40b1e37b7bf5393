defmodule MyApp.Thing do
  @moduledoc """
  A cluster-wide concurrency limit for each client, with a queue in Postgres: the first `limit`
  in line may run, and the rest wait in order of arrival.

  `id` must be unique to one job. Its place expires after a minute, so that a crash frees it: call
  `take/3` every second while waiting, then every 20 seconds, and stop the work if that fails.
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
  INSERT INTO "thing" (client, id, held_until, place)
  SELECT $1, $2, clock_timestamp() + interval '1 minute', coalesce(max(place), 0) + 1
  FROM "thing" WHERE client = $1
  ON CONFLICT (client, id) DO UPDATE SET held_until = excluded.held_until RETURNING place
  """
  @ahead ~s|SELECT count(*) FROM "thing" WHERE client = $1 AND place < $2|
  # Waiting for a locked row could deadlock with a caller that deletes in another order.
  @clean """
  DELETE FROM "thing" WHERE (client, id) IN
    (SELECT client, id FROM "thing" WHERE held_until < now() FOR UPDATE SKIP LOCKED)
  """

  @doc """
  Joins the client's queue, or renews the place in it.
  Raises at REPEATABLE READ, and at SERIALIZABLE unless that is the database's default.
  """
  @spec take(id, id, non_neg_integer) :: {:ok, :taken} | {:error, :waiting}
  def take(client, id, limit) when is_integer(limit) do
    client = text(client)

    {:ok, [[ahead]]} =
      Repo.transaction(fn ->
        lock(client)
        Repo.query!(@expire, [client])
        [[place]] = Repo.query!(@take, [client, text(id)]).rows
        Repo.query!(@ahead, [client, place]).rows
      end)

    if ahead < limit, do: {:ok, :taken}, else: {:error, :waiting}
  end

  @doc "Frees a slot, or leaves the queue."
  @spec release(id, id) :: :ok
  def release(client, id) do
    Repo.query!(~s|DELETE FROM "thing" WHERE client = $1 AND id = $2|, [text(client), text(id)])
    :ok
  end

  @doc "Deletes the expired places of all clients, and returns their number. Call it daily."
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
