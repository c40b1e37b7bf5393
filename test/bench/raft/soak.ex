defmodule Bench.Soak do
  @moduledoc "Holds the inventory at a rate, on members that have been restarted once."

  alias Bench.{Nodes, Orders}
  alias Shop.Stock

  @stock 1_000_000_000

  @spec run(pos_integer, pos_integer, pos_integer) :: :ok
  def run(duration, rate, closed) do
    [first | _] = members = Nodes.members()
    Enum.each(members, &Nodes.boot/1)
    {:ok, _all, []} = Nodes.call(first, Stock.Raft, :form, [])
    :ok = Nodes.call(first, Stock, :deliver, [1, :seat, @stock])
    :ok = Nodes.call(first, Stock, :limit_closed, [closed])
    for step <- [&Nodes.stop/1, &Nodes.boot/1, &Nodes.await_probe/1], do: Enum.each(members, step)

    Nodes.on_members(fn -> Orders.start([node()], rate / 3) end)
    started = System.monotonic_time(:millisecond)
    samples = 1..duration |> Enum.chunk_every(60) |> Enum.flat_map(&watch/1)
    seconds = (System.monotonic_time(:millisecond) - started) / 1_000
    %{sold: sold, retries: timeouts} = total(Nodes.on_members(&Orders.stop/0))
    {:ok, left} = Nodes.call(first, Stock, :available, [:seat])

    # The state is largest after twice `closed` orders, and again after each further `closed`.
    {earlier, latest} = Enum.split(samples, div(2 * duration, 3))
    {before, last} = {Enum.max(earlier), Enum.max(latest)}
    IO.puts("#{round(sold / seconds)} orders a second, #{timeouts} timeouts")
    IO.puts("Peak of a member: #{before} MB in the first two thirds, #{last} MB in the last")

    cond do
      left != @stock - sold -> raise "#{sold} orders took #{@stock - left} items."
      timeouts > 0 or sold < 0.99 * rate * seconds -> raise "The rate was not held."
      sold < 3 * closed -> raise "Too few orders to judge the memory: lower --closed."
      last > 1.25 * before -> raise "The memory grows."
      true -> :ok
    end
  end

  # The megabytes of the largest member, for each of these seconds.
  defp watch(seconds) do
    samples =
      for _second <- seconds do
        Process.sleep(1_000)
        div(Enum.max(Nodes.on_members(fn -> :erlang.memory(:total) end)), 1_000_000)
      end

    %{sold: sold, retries: timeouts, longest: longest} = total(Nodes.on_members(&Orders.counts/0))
    {least, most} = Enum.min_max(samples)
    orders = "#{sold} orders, #{timeouts} timeouts, longest command #{longest} ms"
    IO.puts("After #{List.last(seconds)} s: #{orders}, #{least} to #{most} MB")
    samples
  end

  defp total(counts) do
    Enum.reduce(counts, fn one, sum ->
      Map.merge(one, sum, fn key, a, b -> if key == :longest, do: max(a, b), else: a + b end)
    end)
  end
end
