defmodule Shop.LocalTest do
  use ExUnit.Case

  alias Shop.{Cart, Likes, Online}

  test "the tracker takes every key that is no pattern" do
    start_supervised!(Online)
    keys = ["anna", 1, :anna, nil, {:user, 1}, [1, 2], self()]
    for key <- keys, do: assert({:ok, _ref} = Online.track("room", key, %{}))

    for key <- [%{id: 1}, {:user, [%{}]}, :_, {:user, :"$1"}],
        do: assert_raise(ArgumentError, fn -> Online.track("room", key, %{}) end)

    assert Enum.sort(for {key, _meta} <- Online.list("room"), do: key) == Enum.sort(keys)
    assert Phoenix.Tracker.untrack(Online, self()) == :ok
    assert Online.list("room") == []
  end

  test "a server exits with the reason of its Neighbours" do
    for server <- [Cart, Likes] do
      monitor = Process.monitor(server)
      Process.exit(:sys.get_state(server).neighbours, :kill)
      assert_receive {:DOWN, ^monitor, :process, _server, :killed}, 5_000
    end
  end
end
