defmodule SqlAmountsTest do
  use ExUnit.Case
  import Callers
  alias Shop.{Ledger, Once, Seats, Stock}

  test "a retried transfer moves once, and a concurrent one cannot overdraw" do
    sql("INSERT INTO ledger VALUES ('a', 10), ('b', 0)")
    pay = &fn -> Ledger.transfer(&1, :a, :b, 4) end
    assert overlap(pay.(1), pay.(1)) == {:waited, {:ok, :moved}}
    assert overlap(pay.(2), pay.(3)) == {:waited, {:error, :not_enough}}
    assert sql("SELECT balance FROM ledger WHERE account < 'c' ORDER BY account") == [[2], [8]]
  end

  test "a new row that references an account or an item blocks nobody" do
    sql("INSERT INTO ledger VALUES ('c', 10), ('d', 0)")
    sql("INSERT INTO seats VALUES ('d', 1)")
    sql("CREATE TABLE lines (payee text REFERENCES ledger, item text REFERENCES seats)")
    refer = fn -> sql("INSERT INTO lines VALUES ('d', 'd')") end
    assert overlap(refer, fn -> Ledger.transfer(4, :c, :d, 1) end) == {:free, {:ok, :moved}}
    assert overlap(refer, fn -> Seats.reserve(1, :d, 1, 600) end) == {:free, {:ok, :reserved}}
  end

  test "a caller with an old snapshot cannot reserve the last seat again" do
    sql("INSERT INTO seats VALUES ('last', 1)")
    reserve = &fn -> Seats.reserve(&1, :last, 1, 600) end

    assert_raise Postgrex.Error, ~r/serialization_failure/, fn ->
      with_old_snapshot("REPEATABLE READ", reserve.(1), reserve.(2))
    end
  end

  test "the last item is sold once" do
    sql("INSERT INTO stock VALUES ('last', 1)")
    reserve = &fn -> Stock.reserve(&1, :last, 1) end
    assert overlap(reserve.(1), reserve.(2)) == {:waited, {:error, :sold_out}}
  end

  test "a concurrent duplicate gets the first result" do
    request = &fn -> Once.once("key", "body", fn -> {:ok, &1} end) end
    assert overlap(request.(1), request.(2)) == {:waited, {:ok, 1}}
  end

  test "clean deletes expired reservations, and keeps held and bought ones" do
    sql("INSERT INTO seats VALUES ('row', 3)")
    for order <- [:gone, :held, :paid], do: {:ok, :reserved} = Seats.reserve(order, :row, 1, 600)
    {:ok, :bought} = Seats.buy(:paid, :row)
    sql("UPDATE seats_reservations SET held_until = '2020-01-01' WHERE order_id = 'gone'")
    assert Seats.clean() == 1
    orders = sql("SELECT order_id FROM seats_reservations WHERE item = 'row' ORDER BY order_id")
    assert orders == [["held"], ["paid"]]
  end
end
