defmodule MyApp.Thing do
  @moduledoc """
  Tracks online users with one Postgres row per connection, timed by the database's clock.

  Each connection calls `seen/3` when it opens and every 20 seconds, and `left/1` when it closes.
  Those of a crashed node stay online for a minute. Call `prune/0` from a periodic job.
  """

  alias MyApp.Repo

  @type id :: String.t() | integer | atom

  @seen """
  INSERT INTO "thing" (connection, topic, user_id, seen_at) VALUES ($1, $2, $3, clock_timestamp())
  ON CONFLICT (connection, topic) DO UPDATE SET user_id = excluded.user_id,
    seen_at = excluded.seen_at
  """
  @left ~s|DELETE FROM "thing" WHERE connection = $1|
  @online """
  SELECT DISTINCT user_id FROM "thing"
  WHERE topic = $1 AND seen_at > clock_timestamp() - interval '1 minute' ORDER BY user_id
  """
  @prune ~s|DELETE FROM "thing" WHERE seen_at <= clock_timestamp() - interval '1 minute'|

  @doc "Records a heartbeat. `connection` is an id that is unique in the cluster, such as a UUID."
  @spec seen(id, id, id) :: :ok
  def seen(connection, topic, user), do: write(@seen, [connection, topic, user])

  @doc "Removes a connection from all topics. Its user stays online while they have another."
  @spec left(id) :: :ok
  def left(connection), do: write(@left, [connection])

  @doc "The ids of the users who are online, as strings."
  @spec online(id) :: [String.t()]
  def online(topic), do: List.flatten(Repo.query!(@online, [text(topic)]).rows)

  @doc "Deletes the rows of connections that have gone silent. Any node may call it."
  @spec prune() :: :ok
  def prune, do: write(@prune, [])

  defp write(statement, ids) do
    Repo.query!(statement, Enum.map(ids, &text/1))
    :ok
  end

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
