defmodule ClaimTest do
  use SqlCase

  describe "claims" do
    @describetag recipe: :grant
    alias MyApp.Grant, as: Claims

    test "the holder can make the fenced write that its drill file uses" do
      sql("CREATE TABLE drill_list AS SELECT ARRAY[]::bigint[] AS items")
      {:ok, fence} = Claims.take("drill", "ann", 600)
      save = fn -> MyApp.Repo.query!("UPDATE drill_list SET items = $1", [[1]]) end
      assert {:ok, _} = Claims.write("drill", fence, save)
      assert sql("SELECT items[1] FROM (SELECT items FROM drill_list) AS list") == [[1]]
    end

    test "one of ten callers gets the claim, and the others get the holder's name" do
      results = concurrently(10, &Claims.take(7, &1, 600))

      assert Enum.frequencies(results) == %{
               {:ok, 1} => 1,
               {:error, {:held_by, Claims.holder("7")}} => 9
             }
    end

    test "an overtaken holder can neither write, renew nor release" do
      assert Claims.take(:ticket, :ann, 600) == {:ok, 1}
      assert Claims.renew(:ticket, 1, 600) == :ok
      assert Claims.write(:ticket, 1, fn -> nil end) == {:ok, nil}
      sql(~s|UPDATE "grant" SET held_until = now()|)
      assert Claims.take(:ticket, :bob, 600) == {:ok, 2}
      assert in_transaction(fn -> Claims.write(:ticket, 1, fn -> flunk("wrote") end) end) ==
               {:error, :lost}
      assert Claims.renew(:ticket, 1, 600) == {:error, :lost}
      Claims.release(:ticket, 1)
      assert Claims.holder(:ticket) == "bob"
      Claims.release(:ticket, 2)
      assert Claims.holder(:ticket) == nil
    end
  end

  describe "reservations" do
    @describetag recipe: :placing
    alias MyApp.Placing, as: Reservations

    setup do
      sql(~s|INSERT INTO "placing" VALUES ('a', 10)|)
      :ok
    end

    test "a known order with another quantity is an error" do
      assert Reservations.reserve("x", "a", 1, 600) == {:ok, :reserved}
      assert in_transaction(fn -> Reservations.reserve("x", "a", 50, 600) end) ==
               {:error, {:already_reserved, 1}}
      assert Reservations.reserve(:x, :a, 1, 600) == {:ok, :reserved}
      assert sql(~s|SELECT quantity FROM "placing_reservations"|) == [[1]]
      assert in_transaction(fn -> Reservations.reserve("y", "a", 10_000_000_000, 600) end) ==
               {:error, :sold_out}
      assert Reservations.reserve("y", "unknown", 1, 600) == {:error, :sold_out}
    end

    test "a reservation does not wait for a new row that references its item" do
      sql(~s|CREATE TABLE lines (item text REFERENCES "placing")|)
      reserve = fn -> Reservations.reserve(1, :a, 1, 600) end
      assert beside("INSERT INTO lines VALUES ('a')", reserve) == {:ok, :reserved}
    end

    test "thirty buyers get ten items" do
      results = concurrently(30, &Reservations.reserve(&1, :a, 1, 600))
      assert Enum.frequencies(results) == %{{:ok, :reserved} => 10, {:error, :sold_out} => 20}
    end

    test "an expired reservation frees its items" do
      for order <- 1..2, do: assert(Reservations.reserve(order, :a, 5, 600) == {:ok, :reserved})
      assert Reservations.buy(1, :a) == {:ok, :bought}
      sql(~s|UPDATE "placing_reservations" SET held_until = held_until - interval '1 hour'|)
      assert in_transaction(fn -> Reservations.buy(2, :a) end) == {:error, :over}
      assert Reservations.reserve(3, :a, 6, 600) == {:error, :sold_out}
      assert Reservations.reserve(3, :a, 5, 600) == {:ok, :reserved}
      sql(~s|UPDATE "placing_reservations" SET held_until = held_until - interval '1 hour'|)
      assert Reservations.clean() == 1
    end
  end

  @tag recipe: :window
  test "slots: the limit holds, and a slot is renewed, released or expires" do
    alias MyApp.Window, as: Slots
    results = concurrently(20, &Slots.take(1, &1, 3))
    assert Enum.frequencies(results) == %{{:ok, :taken} => 3, {:error, :full} => 17}
    holder = Enum.find_index(results, &(&1 == {:ok, :taken})) + 1
    assert Slots.take("1", holder, 3) == {:ok, :taken}
    assert Slots.release(1, holder) == :ok
    assert Slots.take(1, :next, 3) == {:ok, :taken}
    assert in_transaction(fn -> Slots.take(1, :last, 3) end) == {:error, :full}
    sql(~s|UPDATE "window" SET held_until = now()|)
    assert Slots.take(1, :last, 1) == {:ok, :taken}
    assert Slots.clean() == 0
    sql(~s|UPDATE "window" SET held_until = now()|)
    assert Slots.clean() == 1
  end

  @tag recipe: :asc
  test "queue: the limit holds, and a free slot goes to the one that has waited longest" do
    alias MyApp.Asc, as: Queue
    results = concurrently(20, &Queue.take(1, &1, 3))
    assert Enum.frequencies(results) == %{{:ok, :taken} => 3, {:error, :waiting} => 17}
    assert Queue.take(2, :c, 1) == {:ok, :taken}
    for id <- [:b, :a, :b], do: assert(Queue.take(2, id, 1) == {:error, :waiting})
    assert Queue.release(2, :c) == :ok
    assert Queue.take(2, :a, 1) == {:error, :waiting}
    assert Queue.take(2, :b, 1) == {:ok, :taken}
    sql(~s|UPDATE "asc" SET held_until = now() WHERE id = 'b'|)
    assert Queue.take(2, :b, 1) == {:error, :waiting}
    assert Queue.take(2, :a, 1) == {:ok, :taken}
    sql(~s|UPDATE "asc" SET held_until = now() WHERE client = '1'|)
    assert Queue.clean() == 20
  end
end
