defmodule Bench.Soak do
  @moduledoc "Holds the inventory at a rate, on members that have been restarted once."

  alias Bench.{Nodes, Orders}
  alias Shop.Stock

  @stock 1_000_000_000

  @spec run(pos_integer, pos_integer, pos_integer) :: :ok
  def run(minutes, rate, closed) do
    [first | _] = members = Nodes.members()
    Enum.each(members, &Nodes.boot/1)
    {:ok, _all, []} = Nodes.call(first, Stock.Raft, :form, [])
    :ok = Nodes.call(first, Stock, :deliver, [1, :seat, @stock])
    :ok = Nodes.call(first, Stock, :limit_closed, [closed])
    for step <- [&Nodes.stop/1, &Nodes.boot/1, &Nodes.await_probe/1], do: Enum.each(members, step)

    Nodes.on_members(fn -> Orders.start([node()], rate / 3) end)
    started = System.monotonic_time(:millisecond)
    samples = Enum.flat_map(1..minutes, &watch/1)
    seconds = (System.monotonic_time(:millisecond) - started) / 1_000
    %{sold: sold, retries: timeouts} = total(Nodes.on_members(&Orders.stop/0))
    {:ok, left} = Nodes.call(first, Stock, :available, [:seat])

    # The state is largest after twice `closed` orders, and again after each further `closed`.
    [_, middle, last] = for third <- Enum.chunk_every(samples, minutes * 20), do: Enum.max(third)
    IO.puts("#{round(sold / seconds)} orders a second, #{timeouts} timeouts")
    IO.puts("Peak of a member: #{middle} MB in the second third, #{last} MB in the last")

    cond do
      left != @stock - sold -> raise "#{sold} orders took #{@stock - left} items."
      timeouts > 0 or sold < 0.99 * rate * seconds -> raise "The rate was not held."
      sold < 3 * closed -> raise "Too few orders to judge the memory: lower --closed."
      last > 1.25 * middle -> raise "The memory grows."
      true -> :ok
    end
  end

  # The megabytes of the largest member, for each second of a minute.
  defp watch(minute) do
    samples =
      for _second <- 1..60 do
        Process.sleep(1_000)
        div(Enum.max(Nodes.on_members(fn -> :erlang.memory(:total) end)), 1_000_000)
      end

    %{sold: sold, retries: timeouts, longest: longest} = total(Nodes.on_members(&Orders.counts/0))
    {least, most} = Enum.min_max(samples)
    orders = "#{sold} orders, #{timeouts} timeouts, longest command #{longest} ms"
    IO.puts("Minute #{minute}: #{orders}, #{least} to #{most} MB")
    samples
  end

  defp total(counts) do
    Enum.reduce(counts, fn one, sum ->
      Map.merge(one, sum, fn key, a, b -> if key == :longest, do: max(a, b), else: a + b end)
    end)
  end
end
