defmodule SqlRowsTest do
  use ExUnit.Case
  import Callers
  alias Shop.{Cart, Records, Results, Scores, Tokens}

  test "two devices keep their items, and a retry adds nothing" do
    put = &fn -> Cart.put(:ann, &1, 2) end
    assert overlap(put.(:pen), put.(:ink)) == {:free, :ok}
    put.(:pen).()
    assert Cart.items(:ann) == %{"pen" => 2, "ink" => 2}
  end

  test "the second save of a version is rejected" do
    :ok = Records.create(1, 0)
    save = &fn -> Records.update(1, 1, &1) end
    assert overlap(save.("a"), save.("b")) == {:waited, {:error, :changed}}
    assert Records.fetch(1) == {"a", 2}
  end

  test "concurrent points add up" do
    add = fn -> Scores.add(:week, :ann, 3) end
    assert overlap(add, add) == {:waited, 6}
  end

  test "a token stays revoked until it has expired" do
    Tokens.revoke("live", System.os_time(:second) + 600)
    Tokens.revoke("expired", 1)
    Tokens.clean()
    assert {Tokens.revoked?("live"), Tokens.revoked?("expired")} == {true, false}
  end

  test "another caller takes over from work that hangs" do
    test = self()
    hang = fn -> send(test, :computing) && Process.sleep(:infinity) end
    spawn_link(fn -> Results.fetch(:key, hang) end)
    assert_receive :computing
    assert Task.await(Task.async(fn -> Results.fetch(:key, fn -> 2 end) end), 40_000) == 2
  end
end
