defmodule Bench.Cost do
  @moduledoc "Compares the CPU time for a command with that of bare `:ra`."

  alias Bench.{Bare, Nodes}
  alias Shop.{Raft, Stock}

  @most 1.5
  @rounds 5
  @callers 200
  # Each caller sends two commands at a time, so a round has 8,400: enough for a snapshot.
  @pairs 7
  @pairings [inventory: :bare_stock, ra_cluster: :bare_map]

  @spec run() :: :ok
  def run do
    Enum.each(Nodes.members(), &Nodes.boot/1)
    Nodes.on(hd(Nodes.members()), &form/0)
    before = compare("before a restart")
    Enum.each(Nodes.members(), &Nodes.stop/1)
    Enum.each(Nodes.members(), &Nodes.boot/1)
    Nodes.on_members(fn -> for {_, name} <- @pairings, do: restart(name) end)
    Enum.each(Nodes.members(), &Nodes.await_probe/1)
    worst = Enum.max(before ++ compare("after a restart"))
    if worst > @most, do: raise("A ratio is above #{@most}."), else: :ok
  end

  defp form do
    {:ok, _all, []} = Stock.Raft.form()
    {:ok, _all, []} = Raft.form()
    {:ok, _all, []} = Bare.form(:bare_stock, Stock.new(), 4_099)
    {:ok, _all, []} = Bare.form(:bare_map, %{}, 8_191)
    :ok = Stock.deliver(1, :seat, 1_000_000)
    :ok = Bare.command(:bare_stock, {:deliver, :seat, 1_000_000})
  end

  defp restart(name), do: :ok = :ra.restart_server(:default, {name, node()})

  defp compare(moment) do
    for {ours, bare} <- @pairings do
      rounds = for _ <- 1..@rounds, do: {microseconds(ours), microseconds(bare)}
      {own, other} = Enum.unzip(rounds)
      ratio = median(for {own, other} <- rounds, do: own / other)
      times = "#{round(median(own))} us a command, bare :ra #{round(median(other))} us"
      IO.puts("#{ours} #{moment}: #{times}, ratio #{Float.round(ratio, 2)}")
      ratio
    end
  end

  defp median(values), do: Enum.at(Enum.sort(values), div(length(values), 2))

  # The CPU time of the three VMs together, with their callers.
  defp microseconds(subject) do
    started = milliseconds()

    Nodes.on_members(fn ->
      1..@callers
      |> Enum.map(fn _ -> Task.async(fn -> for _ <- 1..@pairs, do: pair(subject, id()) end) end)
      |> Task.await_many(:infinity)

      :ok
    end)

    (milliseconds() - started) * 1_000 / (3 * @callers * @pairs * 2)
  end

  defp milliseconds, do: Enum.sum(Nodes.on_members(&own_milliseconds/0))

  # User and system time, which Linux counts in hundredths of a second.
  defp own_milliseconds do
    [user, system] = "/proc/self/stat" |> File.read!() |> String.split() |> Enum.slice(13, 2)
    10 * (String.to_integer(user) + String.to_integer(system))
  end

  defp id, do: :rand.bytes(16)

  defp pair(:inventory, id), do: {:ok, :ok} = {Stock.reserve(id, :seat, 1), Stock.sell(id)}

  defp pair(:bare_stock, id) do
    for command <- [{:reserve, id, :seat, 1}, {:close, id, :sold}],
        do: :ok = Bare.command(:bare_stock, command)
  end

  defp pair(:ra_cluster, id),
    do: for(n <- 1..2, do: {:ok, :ok} = Raft.command({id, n}, {:put, id, n}))

  defp pair(:bare_map, id), do: for(n <- 1..2, do: :ok = Bare.command(:bare_map, {:put, id, n}))
end
