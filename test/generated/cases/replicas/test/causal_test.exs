defmodule Shop.CausalTest do
  use ExUnit.Case

  alias Shop.Causal

  test "the work for an event does not grow with the backlog" do
    assert reductions(2_000) < 20 * reductions(200)
  end

  test "a stored state with a list of pending events opens after the upgrade step" do
    [first | later] = events(3)
    old = %{Causal.new(:b) | pending: later}
    state = Enum.reduce(old.pending, %{old | pending: %{}}, &elem(Causal.deliver(&2, &1), 1))
    assert {[1, 2, 3], _state} = Causal.deliver(state, first)
  end

  defp events(count),
    do: elem(Enum.map_reduce(1..count, Causal.new(:a), &Causal.publish(&2, &1)), 0)

  defp reductions(count) do
    [first | later] = events(count)
    {:reductions, before} = Process.info(self(), :reductions)
    {got, _} = Enum.flat_map_reduce(later ++ [first], Causal.new(:b), &Causal.deliver(&2, &1))
    assert got == Enum.to_list(1..count)
    elem(Process.info(self(), :reductions), 1) - before
  end
end
