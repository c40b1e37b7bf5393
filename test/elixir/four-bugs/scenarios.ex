defmodule Scenarios do
  @moduledoc "What the modules of test/fixtures/four-bugs do on real nodes."
  alias MyApp.PeerCluster, as: Cluster

  @doc "Checks and compiles one file of Depot, runs a scenario on it, and prints what happened."
  @spec main([String.t()]) :: term()
  def main([file | scenario]) do
    Mix.start()
    Mix.Tasks.Format.run(["--check-formatted", file])
    Code.compiler_options(ignore_module_conflict: true)
    {:ok, _modules, []} = Kernel.ParallelCompiler.compile_to_path([file], "ebin")
    scenario |> run() |> IO.inspect()
  end

  # No node leads. All five run the election in a 3 | 2 split.
  defp run(["election"]) do
    on_cluster(5, fn cluster ->
      split(cluster, 3)

      for node <- cluster.nodes,
          do: Cluster.call(cluster, node, Depot.Election, :elect_leader, [])

      names(cluster, &Cluster.call(cluster, &1, Depot.Office, :held?, []))
    end)
  end

  defp run(["standby"]), do: Code.ensure_loaded?(Depot.Standby)

  defp run(["quorum"]) do
    on_cluster(4, fn cluster ->
      writers = fn ->
        names(cluster, &Cluster.call(cluster, &1, Depot.Quorum, :may_write?, [4]))
      end

      whole = writers.()
      split(cluster, 2)
      [whole: whole, split: writers.()]
    end)
  end

  # The operating system's clock is stepped by an hour. The runtime follows it when it next looks, which in
  # multi_time_warp mode (the default since OTP 26) takes up to a minute, and here happens on request.
  defp run(["lease", faketime]) do
    clock = Path.absname("clock")
    File.write!(clock, "+0")

    System.put_env(%{
      "LD_PRELOAD" => faketime,
      "FAKETIME_TIMESTAMP_FILE" => clock,
      "FAKETIME_NO_CACHE" => "1",
      "FAKETIME_DONT_FAKE_MONOTONIC" => "1",
      "FAKETIME_FORCE_MONOTONIC_FIX" => "0",
      "ERL_FLAGS" => "+C single_time_warp"
    })

    on_cluster(2, fn %{nodes: [ahead, behind]} = cluster ->
      valid_after_step = fn node, ttl, step ->
        lease = Cluster.call(cluster, node, Depot.Lease, :grant, [ttl])
        File.write!(clock <> ".new", step)
        File.rename!(clock <> ".new", clock)

        :preliminary =
          Cluster.call(cluster, node, :erlang, :system_flag, [:time_offset, :finalize])

        moved =
          Cluster.call(cluster, node, System, :system_time, [:second]) - System.os_time(:second)

        true = abs(moved) > 3_000
        Cluster.call(cluster, node, Depot.Lease, :valid?, [lease])
      end

      [
        fresh: valid_after_step.(ahead, :timer.minutes(30), "+1h"),
        expired: valid_after_step.(behind, -1, "-1h")
      ]
    end)
  end

  # Three nodes take ten each from 30 at the same time; the first `readers` read the same value.
  defp run(["counter", readers]) do
    on_cluster(3, fn %{nodes: [first | _]} = cluster ->
      Cluster.start_child(
        cluster,
        first,
        {Depot.Storage, {%{stock: 30}, String.to_integer(readers)}}
      )

      take = fn node ->
        for _ <- 1..10,
            do: Cluster.call(cluster, node, Depot.Counter, :decrement, [:stock], :infinity)
      end

      results =
        cluster.nodes |> Enum.map(&Task.async(fn -> take.(&1) end)) |> Task.await_many(:infinity)

      [:ok] = results |> List.flatten() |> Enum.uniq()
      Cluster.call(cluster, first, Depot.Storage, :get, [:stock])
    end)
  end

  defp on_cluster(size, scenario) do
    System.put_env("CLUSTER_SIZE", "#{size}")
    cluster = Cluster.start(Enum.map(1..size, &:"n#{&1}"))

    try do
      scenario.(cluster)
    after
      Cluster.stop(cluster)
    end
  end

  defp split(cluster, count) do
    {side, other_side} = Enum.split(cluster.nodes, count)
    Cluster.cut(cluster, side, other_side)
  end

  defp names(cluster, holds?) do
    for node <- cluster.nodes, holds?.(node), do: node |> to_string() |> String.split("@") |> hd()
  end
end
