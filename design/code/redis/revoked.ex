defmodule MyApp.Thing do
  @moduledoc """
  The ids (`jti`) of revoked tokens, in Redis 6.2 or later. Check the signature and the expiry first.
  A failover can lose the last revocations. Set `maxmemory-policy noeviction`, or Redis drops some
  when it is full.
  """

  # Never shortens an earlier revocation. A time in the past would even delete it.
  @revoke """
  if redis.call('TTL', KEYS[1]) < ARGV[1] - redis.call('TIME')[1] then
    redis.call('SET', KEYS[1], 1, 'EXAT', ARGV[1])
  end
  """

  @doc "Revokes a token. `expires_at` is its `exp`, in Unix seconds."
  @spec revoke(String.t(), integer) :: :ok
  def revoke(id, expires_at) when is_binary(id) and is_integer(expires_at) do
    # The extra hour covers nodes whose clocks are behind.
    redis(["EVAL", @revoke, 1, "thing:#{id}", expires_at + 3_600])
    :ok
  end

  @doc "Whether a token is revoked. It raises without Redis, so that no token passes unchecked."
  @spec revoked?(String.t()) :: boolean
  def revoked?(id) when is_binary(id), do: redis(["EXISTS", "thing:#{id}"]) == 1

  defp redis(command), do: Redix.command!(MyApp.Redix, command)
end
