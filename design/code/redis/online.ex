defmodule MyApp.Thing do
  @moduledoc """
  Tracks online users in Redis: everyone who was seen on any node in the last minute.

  Call `seen/2` when a user connects, and every 20 seconds while the connection lasts.
  """

  alias MyApp.Thing.Key

  @expiry 60
  @seen """
  redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', ARGV[1] - ARGV[3])
  redis.call('ZADD', KEYS[1], ARGV[1], ARGV[2])
  return redis.call('EXPIRE', KEYS[1], ARGV[3])
  """

  def seen(topic, user_id) do
    now = System.os_time(:second)
    command = ["EVAL", @seen, 1, name(topic), now, Key.scalar(user_id), @expiry]
    Redix.command!(MyApp.Redix, command)
    :ok
  end

  def left(topic, user_id) do
    Redix.command!(MyApp.Redix, ["ZREM", name(topic), Key.scalar(user_id)])
    :ok
  end

  @doc "The ids of those who were seen in the last minute, as strings."
  def online(topic) do
    over = System.os_time(:second) - @expiry
    Redix.command!(MyApp.Redix, ["ZRANGEBYSCORE", name(topic), "(#{over}", "+inf"])
  end

  defp name(topic), do: "thing:#{Key.scalar(topic)}"
end
