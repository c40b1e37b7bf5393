defmodule MyApp.Thing do
  @moduledoc """
  Per-owner items in Postgres, with one row per item, so that two devices that add different items
  concurrently both keep theirs. Sort the items of one transaction, or two devices can deadlock.
  """

  alias MyApp.Repo

  @typedoc "Stored as text, so an integer or an atom is the same id as its string."
  @type id :: String.t() | integer | atom

  @put """
  INSERT INTO "thing" (owner, item, quantity) VALUES ($1, $2, $3)
  ON CONFLICT (owner, item) DO UPDATE SET quantity = excluded.quantity
  """
  @delete ~s|DELETE FROM "thing" WHERE owner = $1 AND item = $2|
  @items ~s|SELECT item, quantity FROM "thing" WHERE owner = $1|

  @doc "Sets the quantity of an item. It is idempotent."
  @spec put(id, id, pos_integer) :: :ok
  def put(owner, item, quantity) when is_integer(quantity) and quantity > 0 do
    Repo.query!(@put, [text(owner), text(item), quantity])
    :ok
  end

  @doc "Removes an item, if the owner has it."
  @spec delete(id, id) :: :ok
  def delete(owner, item) do
    Repo.query!(@delete, [text(owner), text(item)])
    :ok
  end

  @doc "The items of an owner, as strings, with their quantities."
  @spec items(id) :: %{String.t() => pos_integer}
  def items(owner), do: Map.new(Repo.query!(@items, [text(owner)]).rows, &List.to_tuple/1)

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
