defmodule CounterChurnTest do
  use ExUnit.Case
  import Shop.PeerCluster, only: [call: 5, eventually!: 1]
  alias Shop.{Counter, PeerCluster}

  setup do
    cluster = PeerCluster.start([:a, :b], apps: [:shop])
    on_exit(fn -> PeerCluster.stop(cluster) end)
    [a, b] = cluster.nodes
    for room <- [:left, :open], do: call(cluster, a, Counter, :add, [room])
    eventually!(fn -> call(cluster, b, :ets, :info, [Counter, :size]) == 2 end)
    %{cluster: cluster, a: a, b: b}
  end

  test "a count that is back at zero leaves every node", %{cluster: cluster, a: a} do
    call(cluster, a, Counter, :add, [:left, -1])

    for node <- cluster.nodes do
      eventually!(fn -> call(cluster, node, :ets, :info, [Counter, :size]) == 1 end)
      assert call(cluster, node, Counter, :total, [:open]) == 1
    end
  end

  test "a count whose zero was lost expires, and the others stay", %{cluster: cluster, a: a, b: b} do
    long_ago = call(cluster, b, System, :monotonic_time, [:millisecond]) - :timer.minutes(4)
    call(cluster, b, :ets, :insert, [Counter, {{:lost, a}, 1, long_ago}])
    call(cluster, b, Counter, :add, [:own])
    totals = fn -> Enum.map([:lost, :open, :own], &call(cluster, b, Counter, :total, [&1])) end
    assert totals.() == [1, 1, 1]

    call(cluster, b, :erlang, :send, [Counter, :sweep])
    call(cluster, b, :sys, :get_state, [Counter])
    assert totals.() == [0, 1, 1]
  end
end
