defmodule Snippets.LocalTest do
  @moduledoc "Snippets whose behaviour shows on one node."

  use ExUnit.Case, async: false

  test "lease-machine refuses a second holder, a stale timer and a stale release" do
    {leases, {:ok, 1, ttl}, [{:timer, old, ttl} | _]} = lease(1, {:acquire, :job, :anna}, %{})
    {leases, {:ok, 1, _ttl}, [{:timer, new, _} | _]} = lease(2, {:acquire, :job, :anna}, leases)
    assert {^leases, _reply} = lease(3, {:timeout, old}, leases)
    assert {^leases, {:error, :not_held}} = lease(4, {:release, :job, 0}, leases)
    assert {^leases, {:error, {:held_by, :anna}}, []} = lease(5, {:acquire, :job, :ben}, leases)
    assert {%{}, :ok} == lease(6, {:timeout, new}, leases)
    assert {%{}, :ok} == lease(6, {:release, :job, 1}, leases)
  end

  test "lease-holder gives up a lease that is shorter than its margin" do
    assert {:ok, long} = Shop.Lease.acquire(fn -> {:ok, 7, :timer.hours(1)} end)
    assert {:ok, short} = Shop.Lease.acquire(fn -> {:ok, 7, 1_000} end)
    assert {:ok, 7} = Shop.Lease.token(long)
    assert {:error, :expired} = Shop.Lease.token(short)
  end

  test "ra-machine remembers at least the last 10,000 replies, in bounded memory" do
    put = &elem(Shop.Machine.apply(%{index: &1}, {:request, &1, {:put, :key, &1}}, &2), 0)
    state = Enum.reduce(1..30_001, Shop.Machine.init(%{}), put)
    assert put.(20_002, state) == state
    assert map_size(state.replies) + map_size(state.older_replies) <= 20_000
    assert map_size(state.hashes) <= 20_000

    for id <- [20_001, 30_001] do
      assert Shop.Machine.apply(%{index: 0}, {:request, id, {:put, :other, id}}, state) ==
               {state, {:error, :id_reused}}
    end
  end

  test "mnesia-transaction loses no concurrent update" do
    :ok = :mnesia.start()
    {:atomic, :ok} = :mnesia.create_table(:my_table, attributes: [:key, :value])
    increment = fn _ -> Shop.Rows.update(:hits, &((&1 || 0) + 1)) end
    1..50 |> Task.async_stream(increment, max_concurrency: 50, timeout: :infinity) |> Stream.run()
    assert {:ok, 50} = Shop.Rows.update(:hits, & &1)
  end

  defp lease(index, command, leases),
    do: Shop.LeaseMachine.apply(%{index: index}, command, leases)
end
