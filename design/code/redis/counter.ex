defmodule MyApp.Thing do
  @moduledoc """
  Counters in Redis, which never expire. Set `appendonly yes` and `maxmemory-policy noeviction`.

  A failover can lose the last increments, so a counter can return the same number twice.
  """

  alias MyApp.Thing.Key

  @type key :: String.t() | integer | atom

  # A counter at zero takes no memory. GET returns text, because Lua rounds large integers.
  @add """
  if redis.call('INCRBY', KEYS[1], ARGV[1]) == 0 then redis.call('DEL', KEYS[1]) end
  return redis.call('GET', KEYS[1]) or '0'
  """

  @doc "Adds in one step, and returns the new total. A call that timed out may have been counted."
  @spec add(key, integer) :: integer
  def add(key, amount \\ 1) when is_integer(amount) do
    command = ["EVAL", @add, 1, name(key), amount]
    String.to_integer(Redix.command!(MyApp.Redix, command))
  end

  @doc "The total, which is 0 for an unknown key."
  @spec total(key) :: integer
  def total(key), do: String.to_integer(Redix.command!(MyApp.Redix, ["GET", name(key)]) || "0")

  defp name(key), do: "thing:#{Key.scalar(key)}"
end
