defmodule MyApp.Thing do
  @moduledoc """
  An exact daily request limit per client, counted in one Postgres row for all nodes. A client's
  day begins with its first request.
  """

  alias MyApp.Repo

  @limit 1_000
  @count """
  INSERT INTO "thing" AS t (client, used, ends_at) VALUES ($1, 1, now() + interval '1 day')
  ON CONFLICT (client) DO UPDATE SET
    used = CASE WHEN t.ends_at > now() THEN t.used + 1 ELSE 1 END,
    ends_at = CASE WHEN t.ends_at > now() THEN t.ends_at ELSE excluded.ends_at END
  WHERE t.used < $2 OR t.ends_at <= now()
  """
  @left ~s|SELECT ceil(extract(epoch FROM ends_at - now()))::int FROM "thing" WHERE client = $1|
  @clean ~s|DELETE FROM "thing" WHERE ends_at < now() - interval '1 hour'|

  @doc "Counts a request: `:ok`, or `{:error, {:retry_after, seconds}}`."
  @spec check(String.t() | charlist | integer | atom) ::
          :ok | {:error, {:retry_after, pos_integer}}
  def check(client) do
    client = text(client)

    case Repo.query!(@count, [client, @limit]).num_rows do
      1 -> :ok
      0 -> {:error, {:retry_after, seconds_left(client)}}
    end
  end

  @doc "Forgets clients whose day ended an hour ago, and returns their number. Call it daily."
  @spec clean() :: non_neg_integer
  def clean, do: Repo.query!(@clean, [], timeout: :timer.hours(1)).num_rows

  defp seconds_left(client) do
    [[seconds]] = Repo.query!(@left, [client]).rows
    max(seconds, 1)
  end

  # `:inet.ntoa/1` returns a charlist. Other lists raise, because two can give the same text.
  defp text([_ | _] = id), do: for(char <- id, into: "", do: <<char::utf8>>)
  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
