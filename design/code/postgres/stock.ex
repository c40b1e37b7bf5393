defmodule MyApp.Thing do
  @moduledoc """
  Limited stock in Postgres that is never oversold.

  One statement checks and decrements the stock. Never read the number first and write it back:
  two nodes could read the same value.

  `order_id` is an idempotency key. Reuse it for a retry: a second `reserve/3` with the same id
  reserves nothing more.

  Reserve or release an order's items in one transaction, sorted, or two orders can deadlock.
  On an error call `Repo.rollback/1`, or the earlier items stay reserved.
  """

  alias MyApp.Repo

  @typedoc "Stored as text, so an integer or an atom is the same id as its string."
  @type id :: String.t() | integer | atom

  @exists ~s|SELECT 1 FROM "thing" WHERE item = $1|
  @subtract ~s|UPDATE "thing" SET available = available - $2 WHERE item = $1 AND available >= $2|
  @add ~s|UPDATE "thing" SET available = available + $2 WHERE item = $1|
  @insert """
  INSERT INTO "thing_reservations" (order_id, item, quantity) VALUES ($1, $2, $3)
  ON CONFLICT (order_id, item) DO NOTHING
  """
  @delete ~s|DELETE FROM "thing_reservations" WHERE order_id = $1 AND item = $2|
  @held "order_id = $1 AND item = $2 AND NOT released"
  @reserved ~s|SELECT quantity FROM "thing_reservations" WHERE #{@held}|
  @release ~s|UPDATE "thing_reservations" SET released = true WHERE #{@held} RETURNING quantity|

  @doc """
  Returns `{:ok, :reserved}`, or `{:error, reason}` with `:sold_out`, `:unknown_item`, `:released`,
  or `{:already_reserved, n}` if the order holds another quantity.
  """
  @spec reserve(id, id, pos_integer) ::
          {:ok, :reserved}
          | {:error, :sold_out | :unknown_item | :released | {:already_reserved, pos_integer}}
  def reserve(order_id, item, quantity) when is_integer(quantity) and quantity > 0 do
    {order_id, item} = {text(order_id), text(item)}

    change(item, fn ->
      case Repo.query!(@insert, [order_id, item, quantity]).num_rows do
        1 -> subtract(order_id, item, quantity)
        0 -> repeated(order_id, item, quantity)
      end
    end)
  end

  @doc "Releases the order's stock, once. Its row stays, so that a late retry reserves nothing."
  @spec release(id, id) :: {:ok, :released} | {:error, :unknown_item}
  def release(order_id, item) do
    {order_id, item} = {text(order_id), text(item)}

    change(item, fn ->
      # The release may arrive before the reservation.
      Repo.query!(@insert, [order_id, item, 0])
      released = Repo.query!(@release, [order_id, item]).rows
      for [quantity] <- released, do: Repo.query!(@add, [item, quantity])
      {:ok, :released}
    end)
  end

  # A refusal leaves nothing behind, and a rollback would also abort the caller's transaction.
  defp change(item, work) do
    if Repo.query!(@exists, [item]).num_rows == 1,
      do: with({:ok, result} <- Repo.transaction(work), do: result),
      else: {:error, :unknown_item}
  end

  defp subtract(order_id, item, quantity) do
    if Repo.query!(@subtract, [item, quantity]).num_rows == 1 do
      {:ok, :reserved}
    else
      Repo.query!(@delete, [order_id, item])
      {:error, :sold_out}
    end
  end

  defp repeated(order_id, item, quantity) do
    case Repo.query!(@reserved, [order_id, item]).rows do
      [[^quantity]] -> {:ok, :reserved}
      [[other]] -> {:error, {:already_reserved, other}}
      [] -> {:error, :released}
    end
  end

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
