defmodule IdsTest do
  use ExUnit.Case
  alias Shop.Raft.Machine

  test "the snippet's ids outlast 20,000 other commands for two minutes" do
    assert retry(fill(2, 0), 2, 119_000).data.key == 1
    assert retry(fill(2, 12), 2, 360_000).data.key == 2
    # A log of the earlier version replays as it ran.
    assert retry(fill(1, 0), 1, 0).data.key == 2
  end

  defp fill(version, pause) do
    state = retry(put(Machine.init(%{}), version, 0, 0, :key, 0), version, 0)
    Enum.reduce(1..30_000, state, &put(&2, version, &1 * pause, &1, :other, &1))
  end

  defp retry(state, version, time), do: put(state, version, time, :retried, :key, :next)

  defp put(state, version, time, id, key, value) do
    meta = %{index: 1, machine_version: version, system_time: 1_800_000_000_000 + time}
    elem(Machine.apply(meta, {:request, id, {:put, key, value}}, state), 0)
  end
end
