defmodule MyApp.Thing do
  @moduledoc """
  Values with a TTL in Redis, shared by all nodes. A failover can lose the last writes.
  A key is stored as it prints, so `1` and `"1"` are one key.
  """

  @expiry 24 * 60 * 60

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
    Redix.command!(MyApp.Redix, ["DEL", value_name(key), "#{name(key)}:n"])
    :ok
  end

  @doc """
  Adds to the counter of a key in one step, and returns it: `add(key, 0)` reads it. A counter is
  separate from the value of `put/3`, and does not expire.
  """
  def add(key, amount \\ 1), do: Redix.command!(MyApp.Redix, ["INCRBY", "#{name(key)}:n", amount])

  # A name that ends in :n belongs to the counter of another key.
  defp value_name(key) do
    taken? = key != "n" and String.ends_with?(name(key), ":n")
    if taken?, do: "thing:value:#{name(key)}", else: name(key)
  end

  # Change the 1 when the shape of the values changes: old and new nodes run side by side at a deploy.
  defp name(key) when is_binary(key), do: "thing:1:#{key}"

  # Unsorted, a map can print differently on each node. A struct shown as `#Name<...>` hides fields.
  defp name(key) do
    whole = [limit: :infinity, printable_limit: :infinity, charlists: :as_lists]
    plain? = not (inspect(key, whole) =~ ~r/#(?!DateTime<|Decimal<)[\w.]+</)
    name(inspect(key, [structs: plain?, custom_options: [sort_maps: true]] ++ whole))
  end
end
