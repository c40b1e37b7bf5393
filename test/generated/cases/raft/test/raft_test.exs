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
    assert refusal(:missing) == {:error, :unknown_command}
    assert refusal({:deliver, :pin, "1"}) == {:error, {:invalid_command, ArithmeticError}}
    assert refusal(:exit) == {:error, {:invalid_command, :exit}}
    assert Process.whereis(:stock) == member
    refute_received _any
  end

  # On a busy machine, the first try can time out.
  defp refusal(command),
    do: with({:error, :unknown} <- Stock.Raft.command(command, command), do: refusal(command))

  test "a new group limits its closed orders, and keeps no reply for an order" do
    %{data: %{limit: 360_000}, recent: before} = state()
    :ok = Stock.limit_closed(2)
    # Users' own commands go through the same helper, and rely on its deduplication.
    %{recent: replies} = state()
    assert map_size(replies) > map_size(before)
    for id <- ~w(a b c d e)a, do: :ok = Stock.release(id)
    for id <- ~w(c d e)a, do: assert(Stock.reserve(id, :none, 1) == {:error, :released})
    assert Stock.reserve(:a, :none, 1) == {:error, :sold_out}
    assert state().recent == replies
    :ok = Stock.limit_closed()
  end

  test "an older group forgets no order early until it gets the limit" do
    full = %{Stock.new() | closed: Map.from_keys(Enum.to_list(1..360_000), {:sold, %{}})}
    {unlimited, :ok} = Stock.change({:release_early, :a}, 0, full)
    assert map_size(unlimited.closed) == 360_001

    {limited, :ok} = Stock.change({:limit_closed, 360_000}, 0, unlimited)
    {limited, :ok} = Stock.change({:release_early, :b}, 0, limited)
    assert Map.keys(limited.closed) == [:b]
    assert {_same, {:error, :sold}} = Stock.change({:reserve, 1, :seat, 1}, 0, limited)
    # The code of 0.5.0 reads this key for every order, and so cannot ignore the limit.
    refute is_map_key(limited, :closed_earlier)
  end

  test "without members, only a node in development forms a group" do
    for raft <- [Stock.Raft, Keys.Raft] do
      settings = Application.fetch_env!(:shop, raft)
      Application.put_env(:shop, raft, Keyword.put(settings, :nodes, []))
      refute match?({:error, {:members_not_named, _}}, raft.form())
      Application.put_env(:shop, raft, nodes: [], development: false)
      assert {:error, {:members_not_named, _advice}} = raft.form()
      Application.put_env(:shop, raft, settings)
    end
  end

  test "after a restart, snapshots stay rare and still truncate the log" do
    machines = [pairs: Shop.Pairs, leases: Shop.Leases]

    for {name, module} <- machines,
        do:
          {:ok, _, []} =
            :ra.start_cluster(:default, name, {:module, module, %{}}, [{name, node()}])

    for app <- [:shop, :ra], do: :ok = Application.stop(app)
    {:ok, _started} = Application.ensure_all_started(:shop)
    for {name, _module} <- machines, do: :ok = :ra.restart_server(:default, {name, node()})

    for {name, command} <- [
          stock: &Stock.deliver(&1, :restarted, 1),
          pairs: &:ra.process_command({:pairs, node()}, {:request, &1, {:put, &1, 1}}, 60_000),
          leases: &:ra.process_command({:leases, node()}, {:acquire, :job, rem(&1, 2)}, 60_000)
        ] do
      Enum.each(1..20, command)
      assert snapshots(name) == 0
      Stream.run(Task.async_stream(21..8_200, command, max_concurrency: 200, timeout: :infinity))
      assert Enum.find(1..3_000, fn _ -> Process.sleep(10) && truncated?(name) end)
      assert snapshots(name) <= 2
    end
  end

  defp state, do: elem(:ra.consistent_query({:stock, node()}, {:maps, :merge, [%{}]}), 1)
  defp snapshots(name), do: :ra_counters.overview({name, node()}).snapshots_written
  defp truncated?(name), do: :ra.key_metrics({name, node()}).snapshot_index > 4_000
end
