defmodule Bench.Upgrade do
  @moduledoc "Replaces the members' code one by one, while a fourth node sends orders through them."

  alias Bench.{Nodes, Orders}
  alias Shop.Stock

  @stock 1_000_000_000
  @caller :"shop@127.0.1.4"

  @spec run(pos_integer) :: :ok
  def run(rate) do
    {_output, 0} = System.cmd("elixirc", ["-o", "earlier" | Path.wildcard("earlier/*.ex")])
    earlier = [~c"#{Path.expand("earlier")}"]
    [first | _] = members = Nodes.members()
    Enum.each(members, &Nodes.boot(&1, earlier))
    {:ok, _all, []} = Nodes.call(first, Stock.Raft, :form, [])
    :ok = Nodes.call(first, Stock, :deliver, [1, :seat, @stock])
    Nodes.boot(@caller)
    Nodes.call(@caller, Orders, :start, [members, rate])
    started = System.monotonic_time(:millisecond)

    for {name, paths} <- [upgrade: [], rollback: earlier, upgrade: []], do: roll(name, paths)
    # Lower than the default, so that orders are forgotten. It leaves a retry 20 seconds.
    :ok = Nodes.call(first, Stock, :limit_closed, [20 * rate])
    roll("restart with the limit", [])

    %{sold: sold} = Nodes.call(@caller, Orders, :stop, [])
    seconds = (System.monotonic_time(:millisecond) - started) / 1_000
    Enum.each(members, &Nodes.await_probe/1)
    [data] = Enum.uniq(Nodes.on_members(&data/0))
    taken = @stock - data.stock.seat
    IO.puts("#{sold} orders at #{round(sold / seconds)} a second took #{taken} items.")

    IO.puts(
      "All members hold the same data, with #{map_size(data.closed)} recently closed orders."
    )

    if taken == sold and data.reserved == %{},
      do: :ok,
      else: raise("Orders were lost or repeated.")
  end

  defp roll(name, paths) do
    for node <- Nodes.members() do
      Process.sleep(3_000)
      Nodes.stop(node)
      Nodes.boot(node, paths)
      Nodes.await_probe(node)
    end

    %{sold: sold, longest: longest} = Nodes.call(@caller, Orders, :counts, [])
    IO.puts("After the #{name}: #{sold} orders, longest command #{longest} ms")
  end

  defp data do
    {:ok, {_index, data}, _leader} = :ra.local_query({:stock, node()}, {:maps, :get, [:data]})
    data
  end
end
