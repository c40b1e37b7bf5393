defmodule PostgresKeysTest do
  use SqlCase
  alias MyApp.{Except, Leading, Not, Some, Trailing, Unique}

  @tag recipe: :unique
  test "of ten requests with one key, one does the work and all get its result" do
    sql("CREATE TABLE paid (caller int)")
    pay = fn caller -> {:ok, sql("INSERT INTO paid VALUES ($1) RETURNING caller", [caller])} end
    results = concurrently(10, &Unique.once("a", "body", fn -> pay.(&1) end))
    assert [[_caller]] = paid = sql("SELECT caller FROM paid")
    assert Enum.uniq(results) == [{:ok, paid}]
    assert in_transaction(fn -> Unique.once("a", "other", fn -> pay.(0) end) end) ==
             {:error, :key_reused}

    assert Unique.once("b", "", fn -> {:error, :declined} end) == {:error, :declined}
    assert_raise RuntimeError, fn -> Unique.once("b", "", fn -> raise "down" end) end
    assert Unique.once("b", "", fn -> {:ok, nil} end) == {:ok, nil}
    sql(~s|UPDATE "unique" SET inserted_at = now() - interval '31 days' WHERE key = 'a'|)
    assert Unique.clean() == 1
  end

  @tag recipe: :except
  test "a token stays revoked until it has expired" do
    refute Except.revoked?("a")
    for _retry <- 1..2, do: Except.revoke("a", System.os_time(:second) + 600)
    Except.revoke("old", 1)
    assert Except.clean() == 1
    assert Except.revoked?("a")
  end

  @tag recipe: :leading
  test "concurrent points all count, and equal scores share a rank" do
    concurrently(10, fn _caller -> Leading.add(:week, :ann, 1) end)
    for {player, points} <- [bob: 10, cy: 3], do: Leading.add(:week, player, points)
    Leading.add(:year, :cy, 99)
    assert Leading.top(:week, 2) == [{"ann", 10}, {"bob", 10}]
    assert Enum.map([:ann, :bob, :cy, :di], &Leading.rank(:week, &1)) == [1, 1, 3, nil]
  end

  @tag recipe: :not
  test "a revocation replaces the cached answer" do
    refute Not.revoked?("a")
    assert Not.revoke("a", System.os_time(:second) + 600) == :ok
    assert Not.clean() == 0
    assert Not.revoked?("a")
  end

  @tag recipe: :trailing
  test "the top and a rank are read again from the node's copy" do
    for {player, points} <- [ann: 10, bob: 3], do: Trailing.add(:week, player, points)
    assert {Trailing.top(:week, 1), Trailing.rank(:week, :bob)} == {[{"ann", 10}], 2}
    assert Trailing.add(:week, :bob, 20) == 23
    assert {Trailing.top(:week, 1), Trailing.rank(:week, :bob)} == {[{"ann", 10}], 2}
  end

  @tag recipe: :some
  test "three of ten get a place, and keep it until they leave" do
    results = concurrently(10, &Some.join(:room, &1, 3))
    assert Enum.frequencies(results) == %{{:ok, :joined} => 3, {:error, :full} => 7}
    [first, _second, _third] = Some.holders(:room)
    assert Some.join(:room, first, 1) == {:ok, :joined}
    assert in_transaction(fn -> Some.join(:closed, first, 0) end) == {:error, :full}
    Some.leave(:room, first)
    assert Some.join(:room, :late, 3) == {:ok, :joined}
  end
end
