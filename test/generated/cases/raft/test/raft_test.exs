defmodule RaftTest do
  use ExUnit.Case
  alias Shop.{Keys, Stock}

  test "concurrent orders never oversell" do
    :ok = Stock.deliver(1, :seat, 10)

    orders =
      Task.async_stream(1..100, &Stock.reserve(&1, :seat, 1),
        max_concurrency: 100,
        timeout: :infinity
      )

    assert Enum.frequencies(orders) == %{{:ok, :ok} => 10, {:ok, {:error, :sold_out}} => 90}
    assert Stock.available(:seat) == {:ok, 0}
  end

  test "a retry applies once" do
    for _try <- 1..2, do: assert(Stock.deliver(1, :hat, 3) == :ok)
    assert Stock.deliver(1, :hat, 4) == {:error, :id_reused}
    assert Stock.available(:hat) == {:ok, 3}
  end

  test "a write over a stale version is refused" do
    assert Keys.put(1, :colour, 0, :red) == {:ok, 1}
    assert Keys.put(2, :colour, 0, :blue) == {:error, {:changed, 1}}
  end

  test "a reservation that arrives after its release takes nothing" do
    :ok = Stock.deliver(1, :cap, 1)
    assert Stock.release(:late) == :ok
    assert Stock.reserve(:late, :cap, 1) == {:error, :released}
    assert Stock.available(:cap) == {:ok, 1}
  end

  test "an outcome from another state is not applied" do
    entry = {:tried, {"lost", 0}, {"lost", 1}, {1, {:deliver, :bag, 1}, 0}, {:changed, :ok}}
    assert {:ok, :stale, _leader} = :ra.process_command({:stock, node()}, entry)
    assert Stock.available(:bag) == {:ok, 0}
  end

  test "a failing query or command disturbs neither the member nor the caller" do
    Process.flag(:trap_exit, true)
    member = Process.whereis(:stock)
    assert Stock.Raft.query(:missing, []) == {:error, {:invalid_query, UndefinedFunctionError}}
    assert Stock.Raft.command(1, :missing) == {:error, :unknown_command}

    assert Stock.Raft.command(1, {:deliver, :pin, "1"}) ==
             {:error, {:invalid_command, ArithmeticError}}

    assert Stock.Raft.command(1, :exit) == {:error, {:invalid_command, :exit}}
    assert Process.whereis(:stock) == member
    refute_received _any
  end
end
