defmodule MyApp.Thing do
  @moduledoc """
  Values with a TTL in Redis, shared by all nodes. A failover can lose the last writes.
  `Key.term/1` encodes the keys.
  """

  alias MyApp.Thing.Key

  @expiry 24 * 60 * 60
  # A counter at zero takes no memory. GET returns text, because Lua rounds large integers.
  @add """
  if redis.call('INCRBY', KEYS[1], ARGV[1]) == 0 then redis.call('DEL', KEYS[1]) end
  return redis.call('GET', KEYS[1]) or '0'
  """

  @doc """
  The value, or nil if it is missing or has expired. Raises on an atom that this node has not
  loaded, as after a deploy: store strings and plain maps.
  """
  def get(key) do
    case Redix.command!(MyApp.Redix, ["GET", value_name(key)]) do
      nil -> nil
      value -> :erlang.binary_to_term(value, [:safe])
    end
  end

  def put(key, value, expiry \\ @expiry) do
    command = ["SET", value_name(key), :erlang.term_to_binary(value), "EX", expiry]
    "OK" = Redix.command!(MyApp.Redix, command)
    :ok
  end

  def delete(key) do
    Redix.command!(MyApp.Redix, ["DEL", value_name(key), counter_name(key)])
    :ok
  end

  @doc """
  Adds to the counter of a key in one step, and returns it: `add(key, 0)` reads it. A counter is
  separate from the value of `put/3`, and does not expire.
  """
  def add(key, amount \\ 1) do
    command = ["EVAL", @add, 1, counter_name(key), amount]
    String.to_integer(Redix.command!(MyApp.Redix, command))
  end

  # A name that ends in :n belongs to the counter of another key.
  defp value_name(key) do
    text = Key.term(key)
    if String.ends_with?(text, ":n"), do: "thing:value:#{versioned(text)}", else: versioned(text)
  end

  # Change the 1 when the shape of the values changes: old and new nodes run side by side at a deploy.
  defp versioned(key), do: "thing:1:#{key}"

  # Keep this name as it is: a change would reset every counter.
  defp counter_name(key), do: "thing:1:#{Key.term(key)}:n"
end
