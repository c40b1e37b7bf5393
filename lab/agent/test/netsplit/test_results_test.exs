defmodule Netsplit.TestResultsTest do
  use ExUnit.Case, async: true
  alias Netsplit.TestResults

  test "a failed module fails its own tests that have no result, once" do
    [first, second] = for name <- [:first, :second], do: %ExUnit.Test{module: Shop, name: name}
    shop = %ExUnit.TestModule{name: Shop, tests: [first, second]}
    other = %ExUnit.TestModule{name: Other, tests: [%{first | module: Other}]}

    events = [
      module_started: shop,
      module_started: other,
      test_finished: first,
      module_finished: %{shop | state: {:failed, []}, tests: []}
    ]

    {finished, pending} = Enum.flat_map_reduce(events, %{}, &TestResults.finished_tests/2)
    assert [%{name: :first, state: nil}, %{name: :second, state: {:invalid, _}}] = finished
    assert Map.keys(pending) == ["Other first"]
  end
end
