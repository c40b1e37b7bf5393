defmodule MyApp.Thing do
  @moduledoc """
  A cluster-wide concurrency limit for each client, in Redis. `Key.term/1` encodes clients and ids.

  `id` must be unique to one connection or job. Its slot expires after a minute, so that a crash
  frees it: call `take/3` again every 20 seconds, and stop if that fails.

  After you lower `limit`, holders keep and renew their slots. A new one is refused until the
  client has fewer than that.
  """

  alias MyApp.Thing.Key

  @take """
  local now = redis.call('TIME')[1]
  redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now)
  local full = redis.call('ZCARD', KEYS[1]) >= tonumber(ARGV[2])
  if full and not redis.call('ZSCORE', KEYS[1], ARGV[1]) then return 0 end
  redis.call('ZADD', KEYS[1], now + 60, ARGV[1])
  return redis.call('EXPIRE', KEYS[1], 60)
  """

  @doc "Takes or renews a slot: `:ok` or `{:error, :full}`. It raises without Redis."
  def take(client, id, limit) do
    taken = Redix.command!(MyApp.Redix, ["EVAL", @take, 1, name(client), Key.term(id), limit])
    if taken == 1, do: :ok, else: {:error, :full}
  end

  def release(client, id) do
    Redix.command!(MyApp.Redix, ["ZREM", name(client), Key.term(id)])
    :ok
  end

  defp name(client), do: "thing:#{Key.term(client)}"
end
