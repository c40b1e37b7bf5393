defmodule Shop.ModelTest do
  # Three real replicas, checked against an observed-remove map. The test process is their network,
  # so a seed decides every operation and delivery. Each link keeps its order.
  use ExUnit.Case

  alias DeltaCrdt.AWLWWMap

  @seeds 1..25

  test "a write stays until a replica that holds it replaces or removes it" do
    types = Enum.map([Shop.Cart.Map, Shop.Cart.Map, Shop.Shared.Crdt], &type_of/1)

    for faults <- [[], [:disconnect], [:disconnect, :restart]], seed <- @seeds do
      assert {^seed, ^faults, %{lost: [], back: [], agree?: true}} =
               {seed, faults, run(seed, types, faults)}
    end
  end

  test "one replica of the bare type still loses writes, but all agree and removes hold" do
    types = [AWLWWMap, Shop.Cart.Type, Shop.Cart.Type]
    results = for seed <- @seeds, do: run(seed, types, [:disconnect])
    assert Enum.any?(results, &(&1.lost != []))
    for result <- results, do: assert(%{back: [], agree?: true} = result)
  end

  test "a replica of the bare type loses nothing if it takes no writes" do
    for seed <- @seeds do
      types = [AWLWWMap, Shop.Cart.Type, Shop.Cart.Type]
      result = run(seed, types, [:disconnect], &(type_of(&1) != AWLWWMap))
      assert {^seed, %{lost: [], back: [], agree?: true}} = {seed, result}
    end
  end

  defp run(seed, types, faults, writer? \\ fn _replica -> true end) do
    :rand.seed(:exsss, seed)
    weights = [add: 10, replace: 10, delete: 4, expire: 1, offer: 14, deliver: 60]
    actions = faults ++ for({action, weight} <- weights, _ <- 1..weight, do: action)
    start = %{replicas: Enum.map(types, &start/1), wire: [], seen: MapSet.new(), removed: []}

    model =
      Enum.reduce(1..500, start, fn id, model ->
        [one, other, _third] = Enum.shuffle(model.replicas)
        action = Enum.random(actions)
        skip? = action in [:add, :replace, :delete, :expire] and not writer?.(one)
        if skip?, do: model, else: step(action, model, one, other, id)
      end)

    result = model |> settle() |> verdict()
    Enum.each(model.replicas, &GenServer.stop/1)
    result
  end

  defp step(:add, model, one, _other, id), do: put(model, one, {:own, id}, id)
  defp step(:replace, model, one, _other, id), do: put(model, one, shared_key(), id)
  defp step(:delete, model, one, _other, _id), do: drop(model, one, [shared_key()])
  defp step(:offer, model, one, other, _id), do: offer(model, one, other)
  defp step(:deliver, %{wire: []} = model, _one, _other, _id), do: model
  defp step(:deliver, model, _one, _other, _id), do: deliver(model, Enum.random(model.wire))

  defp step(:expire, model, one, _other, id),
    do: drop(model, one, for({key, at} <- held(one), at < id - 300, do: key))

  defp step(:disconnect, model, one, other, _id),
    do: %{model | wire: Enum.reject(model.wire, &(elem(&1, 0) in [{one, other}, {other, one}]))}

  defp step(:restart, model, one, _other, _id) do
    successor = start(type_of(one))
    GenServer.stop(one)
    %{model | replicas: [successor | List.delete(model.replicas, one)]}
  end

  defp put(model, replica, key, id) do
    model = note_removed(model, replica, [key])
    DeltaCrdt.put(replica, key, id)
    %{model | seen: MapSet.put(model.seen, {replica, {key, id}})}
  end

  defp drop(model, replica, keys) do
    model = note_removed(model, replica, keys)
    DeltaCrdt.drop(replica, keys)
    model
  end

  defp note_removed(model, replica, keys) do
    removed = for {key, _id} = write <- held(replica), key in keys, do: {replica, write}
    %{model | removed: removed ++ model.removed}
  end

  # Setting a neighbour starts a sync. The alias routes the answers through this process too.
  defp offer(model, from, to) do
    for neighbours <- [[self()], []], do: DeltaCrdt.set_neighbours(from, neighbours)
    assert_receive {:diff, diff}
    address = :erlang.alias()
    transmit(model, {from, to}, {:diff, %{diff | from: address, originator: address}})
  end

  defp deliver(model, {{from, to} = link, _message}) do
    {{^link, oldest}, wire} = List.keytake(model.wire, link, 0)
    send(to, oldest)
    writes = if to in model.replicas, do: held(to), else: []
    collect(%{model | wire: wire, seen: Enum.into(writes, model.seen, &{to, &1})}, {to, from})
  end

  defp collect(model, link) do
    receive do
      {:ack_diff, _neighbour} -> collect(model, link)
      answer -> model |> transmit(link, answer) |> collect(link)
    after
      0 -> model
    end
  end

  defp transmit(model, link, message), do: %{model | wire: model.wire ++ [{link, message}]}

  defp settle(%{replicas: replicas} = model) do
    for _round <- 1..3, from <- replicas, to <- replicas -- [from], reduce: flush(model) do
      model -> model |> offer(from, to) |> flush()
    end
  end

  defp flush(%{wire: []} = model), do: model
  defp flush(model), do: model |> deliver(hd(model.wire)) |> flush()

  # What only a stopped replica knew may be gone, whether a write or a remove.
  defp verdict(%{replicas: replicas} = model) do
    [final | others] = Enum.map(replicas, &held/1)
    of_survivors = &for({replica, write} <- &1, replica in replicas, uniq: true, do: write)
    due = of_survivors.(model.seen) -- Enum.map(model.removed, &elem(&1, 1))

    %{
      lost: due -- final,
      back: Enum.filter(of_survivors.(model.removed), &(&1 in final)),
      agree?: Enum.all?(others, &(&1 == final))
    }
  end

  # Includes concurrent writes to one key, of which a read shows only one.
  defp held(replica) do
    entries = :sys.get_state(replica).crdt_state.value
    Enum.sort(for {key, writes} <- entries, {{id, _time}, _dots} <- writes, do: {key, id})
  end

  defp start(type) do
    {:ok, pid} = DeltaCrdt.start_link(type, sync_interval: 3_600_000, max_sync_size: :infinite)
    # Waits for the sync at startup, which must find no neighbour.
    DeltaCrdt.to_map(pid)
    pid
  end

  defp type_of(replica), do: :sys.get_state(replica).crdt_module
  defp shared_key, do: {:shared, :rand.uniform(4)}
end
