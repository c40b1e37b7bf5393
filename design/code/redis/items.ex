defmodule MyApp.Thing do
  @moduledoc """
  The items of each owner in a Redis hash, with a field for each item: two devices that add
  different items both keep theirs. The hash expires 30 days after the last `put/3`.
  """

  alias MyApp.Thing.Key

  @type id :: String.t() | integer | atom

  @expiry 30 * 24 * 60 * 60
  @put "redis.call('HSET', KEYS[1], ARGV[1], ARGV[2]) return redis.call('EXPIRE', KEYS[1], ARGV[3])"
  @remove "redis.call('HDEL', KEYS[1], ARGV[1]) return redis.call('EXPIRE', KEYS[1], ARGV[2])"

  @doc "Sets the quantity of an item, so a retry changes nothing. 0 removes the item."
  @spec put(id, id, non_neg_integer) :: :ok
  def put(owner, item, 0), do: write(["EVAL", @remove, 1, name(owner), Key.scalar(item), @expiry])

  def put(owner, item, quantity) when is_integer(quantity) and quantity > 0,
    do: write(["EVAL", @put, 1, name(owner), Key.scalar(item), quantity, @expiry])

  @doc "The quantity of each item."
  @spec items(id) :: %{String.t() => pos_integer}
  def items(owner) do
    Redix.command!(MyApp.Redix, ["HGETALL", name(owner)])
    |> Enum.chunk_every(2)
    |> Map.new(fn [item, quantity] -> {item, String.to_integer(quantity)} end)
  end

  @doc "Removes all items, as at checkout."
  @spec clear(id) :: :ok
  def clear(owner), do: write(["DEL", name(owner)])

  defp write(command) do
    Redix.command!(MyApp.Redix, command)
    :ok
  end

  defp name(owner), do: "thing:#{Key.scalar(owner)}"
end
