defmodule MyApp.Thing.TypeTest do
  # The type relies on the internals of delta_crdt. If an upgrade fails this test, do not deploy it.
  use ExUnit.Case, async: true

  alias MyApp.Thing.Type

  test "replacing or removing another replica's fresh write changes no other key" do
    :rand.seed(:exsss, 1)
    replicas = [start_replica(), start_replica()]

    Enum.reduce(1..100, %{}, fn round, expected ->
      [one, other] = Enum.shuffle(replicas)
      key = Enum.random(1..5)

      # The sync began before the unrelated write, so the fresh one arrives without it.
      DeltaCrdt.put(one, key, :old)
      begin_sync(one)
      DeltaCrdt.put(one, {:unrelated, round}, true)
      DeltaCrdt.put(one, key, :fresh)
      finish_sync(one, other)
      assert DeltaCrdt.get(other, key) == :fresh

      expected = expected |> Map.put({:unrelated, round}, true) |> change(other, key)

      for {from, to} <- Enum.shuffle([{one, other}, {other, one}]) do
        begin_sync(from)
        finish_sync(from, to)
      end

      for replica <- replicas, do: assert(DeltaCrdt.to_map(replica) == expected)
      expected
    end)
  end

  @spec change(map, pid, term) :: map
  defp change(expected, replica, key) do
    if Enum.random([true, false]) do
      DeltaCrdt.put(replica, key, :replaced)
      Map.put(expected, key, :replaced)
    else
      DeltaCrdt.delete(replica, key)
      Map.delete(expected, key)
    end
  end

  @spec start_replica() :: pid
  defp start_replica do
    options = [sync_interval: :timer.hours(1), max_sync_size: :infinite]
    {:ok, replica} = DeltaCrdt.start_link(Type, options)
    replica
  end

  # Setting a neighbour starts a sync. Its messages wait in the test's mailbox.
  @spec begin_sync(pid) :: :ok
  defp begin_sync(from), do: DeltaCrdt.set_neighbours(from, [self()])

  @spec finish_sync(pid, pid) :: :ok
  defp finish_sync(from, to) do
    # A read returns once the replica has handled its earlier messages.
    for replica <- [to, from], do: DeltaCrdt.take(replica, [])

    receive do
      message ->
        send(to, message)
        finish_sync(from, to)
    after
      0 -> :ok
    end
  end
end
