defmodule ClubTest do
  use ExUnit.Case

  test "a shared process reads a table" do
    Club.open(1)
    Club.join(1, "ann")
    assert Club.names(1) == [{"ann", "ANN"}]
  end

  test "children are counted" do
    Club.put_up()
    assert Club.boards() == 1
  end

  test "a step raises" do
    Club.open(2)
    assert Club.backlog(2) == {:message_queue_len, 0}
  end

  test "a process crashes" do
    Club.open(3)
    Club.watch(3)
    assert Club.open?(3)
  end

  test "a cluster registry works" do
    Club.book(4)
    assert Club.guests(4) == []
  end

  test "a cluster registry returns a remote pid" do
    Club.book(5)
    assert Club.booked?(5)
  end

  test "the test reads a table" do
    Club.open(6)
    Club.visit(6, "ann")
    Club.visit(6, "bob")
    assert :ets.info(:visits, :size) == 2
  end

  test "a crash beside a table that is not its cause" do
    Club.open(7)
    Club.log_in("ann")
    assert {true, _} = Club.served?(7, "ann")
  end

  test "a stale answer beside a process that cannot be shared" do
    Club.online()
    Club.enter("ann")
  end

  test "a table beside listings of all nodes" do
    Club.hang_sign(1, "Bar")
    assert Club.signs() == {1, 1, [{1, "Bar"}]}
  end

  test "a crash that the test does not notice" do
    Club.open(9)
    Club.greet(9)
    Club.open?(9)
  end

  test "a table that the first call creates" do
    amount = System.unique_integer()
    Club.tip(amount)
    assert Club.tipped() == [tip: amount]
  end

  @tag :one_node
  test "tagged" do
    Club.open(8)
    assert Club.backlog(8) == {:message_queue_len, 0}
  end
end
