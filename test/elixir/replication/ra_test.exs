defmodule RaEditsTest do
  use ExUnit.Case, async: false

  import MyApp.PeerCluster, only: [call: 5, eventually!: 1]

  alias MyApp.PeerCluster

  test "the replicas agree, and each effect runs once" do
    cluster = PeerCluster.start([:a, :b, :c], env: [ra: [data_dir: ~c"#{File.cwd!()}"]])
    on_exit(fn -> PeerCluster.stop(cluster) end)
    [a, b, _c] = nodes = cluster.nodes

    for node <- nodes do
      call(cluster, node, Application, :put_env, [:bank, :ra_nodes, nodes])
      assert call(cluster, node, Orders, :boot, []) == :ok
    end

    [audit, counter] =
      for name <- [:audit, :counter] do
        pid = call(cluster, a, :erlang, :spawn, [Process, :sleep, [:infinity]])
        true = call(cluster, a, Process, :register, [pid, name])
        pid
      end

    assert {:ok, [_, _, _], []} = call(cluster, a, Orders, :form, [])
    assert call(cluster, b, Orders, :place, [:tea]) == :ok

    # A second boot leaves the running members alone, and an unknown command does too.
    for node <- nodes, do: assert(call(cluster, node, Orders, :boot, []) == :ok)
    unknown = call(cluster, a, :ra, :process_command, [{:orders, a}, :unknown])
    assert {:ok, {:error, :unknown_command}, _leader} = unknown

    all = fn -> Enum.map(nodes, &call(cluster, &1, Orders, :all, [])) end
    eventually!(fn -> Enum.all?(all.(), &(&1 != [])) end)
    assert [[{_id, :tea, _random, %DateTime{} = at}]] = Enum.uniq(all.())
    assert at.year >= 2024

    messages = &elem(call(cluster, a, Process, :info, [&1, :messages]), 1)
    eventually!(fn -> messages.(audit) != [] and messages.(counter) != [] end)
    assert messages.(audit) == [{:placed, :tea}]
    assert messages.(counter) == [{:"$gen_cast", :tea}]
  end
end
