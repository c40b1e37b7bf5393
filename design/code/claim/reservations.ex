defmodule MyApp.Thing do
  @moduledoc """
  Reserves limited stock in Postgres while a customer pays. An unconfirmed reservation expires and
  frees its stock without a cleanup job. Each call reads all orders of its item, so it suits up to
  a few thousand.

  Reserve or buy an order's items in one transaction, sorted, or two orders can deadlock. On an
  error call `Repo.rollback/1`: no function cancels a reservation or a purchase.

      {:ok, :reserved} = MyApp.Thing.reserve("order-1", "seat-12a", 1, 600)
      {:ok, :bought} = MyApp.Thing.buy("order-1", "seat-12a")
  """

  alias MyApp.Repo

  @typedoc "Stored as text, so an integer or an atom is the same id as its string."
  @type id :: String.t() | integer | atom

  # A write, so that Postgres aborts a caller whose snapshot lacks a reservation, as it can at
  # REPEATABLE READ. Unlike `FOR UPDATE`, it does not wait for new rows that reference the item.
  @lock ~s|UPDATE "thing" SET quantity = quantity WHERE item = $1|
  @expire ~s|DELETE FROM "thing_reservations" WHERE item = $1 AND held_until < clock_timestamp()|
  @reserved ~s|SELECT quantity FROM "thing_reservations" WHERE order_id = $1 AND item = $2|
  @reserve """
  INSERT INTO "thing_reservations" (order_id, item, quantity, held_until)
  SELECT $1, item, $3::bigint, clock_timestamp() + make_interval(secs => $4) FROM "thing"
  WHERE item = $2
    AND quantity - $3::bigint >=
      (SELECT coalesce(sum(quantity), 0) FROM "thing_reservations" WHERE item = $2)
  """
  @buy """
  UPDATE "thing_reservations" SET held_until = 'infinity' WHERE order_id = $1 AND item = $2
  """
  # Waiting for a locked row could deadlock with a caller that deletes in another order.
  @clean """
  DELETE FROM "thing_reservations" WHERE (item, order_id) IN
    (SELECT item, order_id FROM "thing_reservations" WHERE held_until < now() FOR UPDATE SKIP LOCKED)
  """

  @doc """
  Holds a quantity for an order, for `seconds`. A retry takes nothing more and does not extend the
  time. `{:already_reserved, n}` means that the order holds a different quantity.
  """
  @spec reserve(id, id, pos_integer, number) ::
          {:ok, :reserved} | {:error, :sold_out | {:already_reserved, pos_integer}}
  def reserve(order_id, item, quantity, seconds)
      when is_integer(quantity) and quantity > 0 and seconds > 0 do
    key = [text(order_id), text(item)]

    locked(item, :sold_out, fn ->
      case Repo.query!(@reserved, key).rows do
        [] -> insert(key ++ [quantity, seconds / 1])
        [[^quantity]] -> {:ok, :reserved}
        [[other]] -> {:error, {:already_reserved, other}}
      end
    end)
  end

  @doc "Makes the reservation permanent. The error is `:over` if the order holds nothing."
  @spec buy(id, id) :: {:ok, :bought} | {:error, :over}
  def buy(order_id, item) do
    locked(item, :over, fn ->
      bought = Repo.query!(@buy, [text(order_id), text(item)])
      if bought.num_rows == 1, do: {:ok, :bought}, else: {:error, :over}
    end)
  end

  @doc "Deletes the expired reservations of all items, and returns their number. Call it daily."
  @spec clean() :: non_neg_integer
  def clean, do: Repo.query!(@clean, [], timeout: :timer.hours(1)).num_rows

  defp insert(values) do
    reserved = Repo.query!(@reserve, values)
    if reserved.num_rows == 1, do: {:ok, :reserved}, else: {:error, :sold_out}
  end

  # Lock the item first and read the clock afterwards, because waiting for the lock takes time.
  defp locked(item, if_unknown, change) do
    work = fn ->
      if Repo.query!(@lock, [text(item)]).num_rows == 1 do
        Repo.query!(@expire, [text(item)])
        change.()
      else
        {:error, if_unknown}
      end
    end

    # A refusal needs no rollback, which would also abort the caller's transaction.
    with {:ok, result} <- Repo.transaction(work), do: result
  end

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
