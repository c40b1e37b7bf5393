defmodule KeepersTest do
  use ExUnit.Case

  @spec log_of_round(GenServer.server(), atom) :: String.t()
  defp log_of_round(keeper, message) do
    ExUnit.CaptureLog.capture_log(fn ->
      send(keeper, message)
      :sys.get_state(keeper, :infinity)
    end)
  end

  test "the ring's keeper logs the ids that cannot start, in one entry" do
    {ref, members} = :pg.monitor(Shop.Feed.Ring.Scope, :ready)
    if members == [], do: assert_receive({^ref, :join, :ready, _ring})
    :sys.get_state(Shop.Feed.Ring)
    assert log_of_round(Shop.Feed.Keeper, :start) =~ ~r/Could not start \[7, 8\].*no credentials/s
    assert [_running] = Registry.lookup(Shop.Feed.Registry, :good)
  end

  test "a keeper logs a failed start, but not a process that already runs" do
    results = [
      started: {:ok, self()},
      raced: {:error, {:already_started, self()}},
      on_another_ring_node: :ignore,
      claimed_in_postgres: :moved,
      claimed_in_redis: {:error, {:shutdown, {:owned_by, "shop@b"}}},
      broken: {:error, {:shutdown, :closed}}
    ]

    options = [ids: fn -> Keyword.keys(results) end, start: &results[&1]]
    keeper = start_supervised!({Shop.Keeper, options})
    assert log_of_round(keeper, :start_missing) =~ "[:broken]. First error: shutdown: :closed"
  end

  test "a keeper logs the owner of a row that cannot start" do
    keeper = start_supervised!({Shop.Keeper, ids: fn -> ["bad"] end, start: &Shop.Room.start/1})
    assert log_of_round(keeper, :start_missing) =~ ~r/Could not start \["bad"\].*no settings/s
  end

  test "Horde's keeper logs a worker that cannot start" do
    assert log_of_round(Shop.Job.Keeper, :check) =~ ~r/Could not start Shop.Job.Worker.*licence/s
  end
end
