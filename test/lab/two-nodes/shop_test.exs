defmodule ShopTest do
  use ExUnit.Case

  test "two stores, each a cause" do
    Shop.issue("ann")
    Shop.open("tea")
    assert [_] = Shop.redeem("ann")
    assert Shop.open?("tea")
  end

  test "an eviction" do
    Source.put(1, 500)
    assert Shop.price(1) == 500
    Shop.reprice(1, 700)
    assert Shop.price(1) == 700
  end

  test "a cache of what never changes" do
    Source.put(:eur, 2)
    assert Shop.rate(:eur) == 2
    Source.put(:eur, 3)
    assert Shop.rate(:eur) == 2
  end

  test "a table that replicates late" do
    Shop.sync(:key)
    assert Shop.synced?(:key)
  end

  test "a limit that is not reached", do: assert(Shop.within_quota?() and Shop.within_quota?())
  test "a limit", do: assert([Shop.allow?(), Shop.allow?(), Shop.allow?()] == [true, true, false])
  test "a write that nothing reads", do: assert(Shop.reserve(1))
  test "a file outside the project", do: assert(Shop.download(Shop.export("a,b")) == {:ok, "a,b"})

  test "a library" do
    Shop.save(%{password: "hunter2-hunter2"})
    assert [_] = Shop.draft()
  end

  test "no assertion after the write" do
    assert Shop.Board.notes() == []
    Shop.Board.pin(%{password: "hunter2-hunter2"})
  end

  test "a server that the test starts", %{test: name} do
    start_supervised!({Shop.Tickets, name})
    assert [Shop.Tickets.next(name), Shop.Tickets.next(name)] == [1, 2]
  end

  test "a global process" do
    Shop.add(:tea)
    assert Shop.cart() == [:tea]
  end

  test "broken on one node" do
    Shop.issue("bob")
    assert Shop.redeem("bob") == :never
  end
end
