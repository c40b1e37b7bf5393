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

  # All loads since a key's last change share one mark, which the next change removes.
  @mark "redis.call('SET', KEYS[1], ARGV[1], 'NX', 'EX', 600) return redis.call('GET', KEYS[1])"
  @fill """
  if redis.call('GET', KEYS[1]) == ARGV[1] then
    redis.call('SET', KEYS[2], ARGV[2], 'NX', 'EX', ARGV[3])
    redis.call('DEL', KEYS[1])
  end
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

  @doc """
  For a cache: the value, or on a miss what `load` returns, which is then stored. After `get/1` and
  `put/3`, a load that overlaps a change and its `delete/1` would store the old value again.
  """
  @spec fetch(term, (term -> term), pos_integer) :: term
  def fetch(key, load, expiry \\ @expiry) when is_function(load, 1) do
    with nil <- get(key) do
      new = :crypto.strong_rand_bytes(16)
      mark = Redix.command!(MyApp.Redix, ["EVAL", @mark, 1, mark_name(key), new])
      value = load.(key)
      fill = [mark_name(key), value_name(key), mark, :erlang.term_to_binary(value), expiry]
      if value != nil, do: Redix.command!(MyApp.Redix, ["EVAL", @fill, 2 | fill])
      value
    end
  end

  def put(key, value, expiry \\ @expiry) do
    command = ["SET", value_name(key), :erlang.term_to_binary(value), "EX", expiry]
    "OK" = Redix.command!(MyApp.Redix, command)
    :ok
  end

  def delete(key) do
    Redix.command!(MyApp.Redix, ["DEL", value_name(key), counter_name(key), mark_name(key)])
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

  defp mark_name(key), do: "thing:loading:#{Key.term(key)}"

  # Keep this name as it is: a change would reset every counter.
  defp counter_name(key), do: "thing:1:#{Key.term(key)}:n"
end
