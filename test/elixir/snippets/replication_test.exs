defmodule Snippets.ReplicationTest do
  @moduledoc "The CRDT, causal delivery, read repair and trace snippets."

  use ExUnit.Case, async: false

  alias Shop.{Causal, GCounter, ORSet, PeerCluster, PNCounter, ReadRepair, Replica, Trace}

  @replicas [:a, :b, :c]

  setup do
    :rand.seed(:exsss, {1, 2, 3})
    :ok
  end

  test "crdt-g-counter and crdt-pn-counter count each update once, however they are merged" do
    for {crdt, update, range} <- [
          {GCounter, &GCounter.increment/3, 0..9},
          {PNCounter, &PNCounter.add/3, -9..9}
        ] do
      amounts = for _ <- 1..200, do: Enum.random(range)

      states =
        Enum.reduce(amounts, Map.new(@replicas, &{&1, crdt.new()}), fn amount, states ->
          [replica, other] = Enum.take_random(@replicas, 2)
          states = Map.update!(states, replica, &update.(&1, replica, amount))
          Map.update!(states, other, &crdt.merge(&1, states[Enum.random(@replicas)]))
        end)

      assert crdt.value(converged(crdt, Map.values(states))) == Enum.sum(amounts)
    end
  end

  test "crdt-or-set keeps a concurrent addition and does not restore a removed element" do
    both = ORSet.new() |> ORSet.add(:a, :tea) |> ORSet.add(:a, :milk)
    emptied = both |> ORSet.remove(:tea) |> ORSet.remove(:milk)
    assert ORSet.to_list(converged(ORSet, [both, emptied, ORSet.add(both, :b, :tea)])) == [:tea]
  end

  test "crdt-or-set agrees with a set that keeps every addition and tombstone" do
    start = Map.new(@replicas, &{&1, {ORSet.new(), [], []}})

    Enum.reduce(1..1_000, start, fn id, states ->
      [replica, other] = Enum.take_random(@replicas, 2)
      {set, added, removed} = states[replica]
      {other_set, other_added, other_removed} = states[other]
      element = Enum.random(1..4)

      {set, added, removed} =
        case Enum.random([:add, :remove, :merge]) do
          :add ->
            {ORSet.add(set, replica, element), [{element, id} | added], removed}

          :remove ->
            seen = Enum.filter(added, &(elem(&1, 0) == element))
            {ORSet.remove(set, element), added, Enum.uniq(removed ++ seen)}

          :merge ->
            {ORSet.merge(set, other_set), Enum.uniq(added ++ other_added),
             Enum.uniq(removed ++ other_removed)}
        end

      assert MapSet.new(ORSet.to_list(set)) == MapSet.new(added -- removed, &elem(&1, 0))
      Map.put(states, replica, {set, added, removed})
    end)
  end

  test "causal-delivery delivers a chain of events once and in order, however they arrive" do
    {question, a} = Causal.publish(Causal.new(:a), :question)
    {[:question], b} = Causal.deliver(Causal.new(:b), question)
    {answer, _b} = Causal.publish(b, :answer)
    {[:answer], a} = Causal.deliver(a, answer)
    {thanks, a} = Causal.publish(a, :thanks)
    assert {[], ^a} = Causal.deliver(a, thanks)

    for _ <- 1..100 do
      arrivals = Enum.shuffle([question, answer, thanks, question, answer, thanks])
      {payloads, c} = Enum.flat_map_reduce(arrivals, Causal.new(:c), &Causal.deliver(&2, &1))
      assert payloads == [:question, :answer, :thanks]
      assert Causal.pending(c) == 0
    end
  end

  test "read-repair updates stale replicas, and refuses to read from a minority" do
    cluster = start_cluster([:a, :b, :c])
    [a, b, c] = nodes = cluster.nodes
    for node <- nodes, do: PeerCluster.start_child(cluster, node, Replica)
    read = &PeerCluster.call(cluster, &1, ReadRepair, :read, [nodes, Replica, :colour])
    stored = &PeerCluster.call(cluster, &1, Replica, :fetch, [:colour])
    assert read.(a) == {:error, :not_found}

    PeerCluster.call(cluster, a, Replica, :put_if_newer, [:colour, 1, :red])
    PeerCluster.call(cluster, b, Replica, :put_if_newer, [:colour, 2, :green])
    PeerCluster.call(cluster, c, Replica, :put_if_newer, [:colour, 2, :green])
    assert read.(a) == {:ok, :green}
    PeerCluster.eventually!(fn -> Enum.all?(nodes, &(stored.(&1) == {:ok, 2, :green})) end)

    PeerCluster.cut(cluster, [a, b], [c])
    assert read.(a) == {:ok, :green}
    assert read.(c) == {:error, :no_quorum}
  end

  test "trace-correlation carries the id over two nodes and back" do
    cluster = start_cluster([:a, :b])
    [a, b] = cluster.nodes
    from_a = &PeerCluster.call(cluster, a, Trace, :run, [[trace_id: "t1"], Trace, :call, &1])

    assert Map.new(from_a.([b, Logger, :metadata, []])) == %{trace_id: "t1", node: b}

    assert Map.new(from_a.([b, Trace, :call, [a, Logger, :metadata, []]])) ==
             %{trace_id: "t1", node: a}
  end

  test "trace-correlation does not leak an id from one message to the next" do
    id = Trace.start()
    assert Trace.with_context([], &Trace.context/0) == []
    assert catch_throw(Trace.with_context([trace_id: "other"], fn -> throw(:failed) end))
    assert Trace.context() == [trace_id: id]
  end

  defp start_cluster(names) do
    cluster = PeerCluster.start(names)
    on_exit(fn -> PeerCluster.stop(cluster) end)
    cluster
  end

  # Merges in two orders, one of them with every state twice.
  defp converged(crdt, states) do
    merged = Enum.reduce(states, &crdt.merge/2)
    assert Enum.reduce(Enum.reverse(states ++ states), &crdt.merge(&2, &1)) == merged
    merged
  end
end
