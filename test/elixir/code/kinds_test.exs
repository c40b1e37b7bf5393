# Generated code for ids, tokens, scores, keys and sessions that needs no database, on one node.
defmodule KindsTest do
  use ExUnit.Case, async: false

  test "Snowflake ids fit 63 bits, carry the node number, and increase across a restart" do
    ids = MyApp.IdsSnowflake
    Application.put_env(:my_app, ids, number: 1024)
    assert_raise ArgumentError, fn -> ids.start_link([]) end
    Application.put_env(:my_app, ids, number: 1023)

    all =
      Enum.flat_map([1, 1, 10_000], fn count ->
        start_supervised!(ids)
        tap(for(_ <- 1..count, do: ids.next()), fn _ -> stop_supervised!(ids) end)
      end)

    assert all == all |> Enum.sort() |> Enum.dedup()
    for id <- all, do: assert(<<0::65, _time::41, 1023::10, _count::12>> = <<id::128>>)
  end

  test "a Kafka event fails until its handler is written" do
    message = %Broadway.Message{data: "paid"}
    assert %{status: {:failed, _reason}} = MyApp.LogOther.handle_message(:default, message, nil)
  end

  test "the caller survives a connection that closes during its call" do
    for reason <- [:normal, {:shutdown, :closed}] do
      connection = spawn(fn -> receive do: (_call -> exit(reason)) end)
      # The members of the stub of `:syn`.
      Process.put(:unknown, [{connection, 0}])
      assert MyApp.SynPinned.call("device", :ping) == {:error, :unknown}
      assert MyApp.SynPinned.call("device", :ping) == {:error, :offline}
    end
  end

  test "UUIDs differ, and have version 7" do
    ids = for _ <- 1..1_000, uniq: true, do: MyApp.IdsNoDatabase.next()
    assert length(ids) == 1_000
    for id <- ids, do: assert(id =~ ~r/^\w{8}-\w{4}-7\w{3}-[89ab]\w{3}-\w{12}$/)
  end

  test "a replica refuses revoked tokens, and all tokens until it has its copy" do
    tokens = MyApp.DeltaCrdtRevocation
    store = start_supervised!(tokens)
    assert tokens.revoked?("a")
    send(store, :first?)
    :sys.get_state(store)
    refute tokens.revoked?("a")
    assert tokens.revoke("a", System.os_time(:second) + 600) == :ok
    assert tokens.revoked?("a")
    assert_raise RuntimeError, fn -> tokens.revoke("b", System.os_time(:second) + 200_000) end
  end

  test "equal scores share a rank" do
    start_supervised!(scores = MyApp.DeltaCrdtLeaderboard)
    for {player, score} <- [cy: 3, bob: 10, ann: 10], do: scores.put(:week, player, score)
    assert scores.top(:week, 2) == [ann: 10, bob: 10]
    assert Enum.map([:bob, :cy, :di], &scores.rank(:week, &1)) == [1, 3, nil]
  end

  test "a repeated request gets the first result, unless that was an error" do
    start_supervised!(keys = MyApp.DeltaCrdtIdempotency)
    results = for result <- [error: 1, ok: 2, ok: 3], do: keys.once("a", fn -> result end)
    assert results == [error: 1, ok: 2, ok: 2]
  end

  test "a session lasts until it is deleted" do
    start_supervised!(sessions = MyApp.DeltaCrdtSession)
    sessions.put("a", %{user: 1})
    assert sessions.get("a") == %{user: 1}
    sessions.delete("a")
    assert sessions.get("a") == nil
  end
end
