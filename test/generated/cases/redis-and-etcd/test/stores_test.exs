defmodule StoresTest do
  use ExUnit.Case
  import Locks, only: [eventually: 1]

  alias Shop.{
    Cart,
    Counter,
    Events,
    Limiter,
    Once,
    Online,
    Revoked,
    Scores,
    Settings,
    Slots,
    Values
  }

  setup_all do: %{etcd_link: Relay.open_etcd(:settings)}

  defp redis(command), do: Redix.command!(Shop.Redix, command)

  defp at_once(call) do
    for {:ok, result} <- Task.async_stream(1..20, call, max_concurrency: 20, timeout: :infinity),
        do: result
  end

  test "concurrent writes all count" do
    at_once(&{Counter.add(:hits), Scores.add(:week, :ann, 2), Cart.put(:ann, &1, 1)})
    assert Counter.total(:hits) == 20
    assert Scores.top(:week, 1) == [{"ann", 40}]
    assert map_size(Cart.items(:ann)) == 20
  end

  test "one of many callers gets a key, a slot or a revision" do
    assert Enum.count(at_once(fn _ -> Once.once("a", fn -> {:ok, 1} end) end), &(&1 == {:ok, 1})) ==
             1

    assert Enum.count(at_once(&Slots.take(:ann, &1, 1)), &(&1 == :ok)) == 1
    assert Enum.count(at_once(&Settings.put(:a, 0, "#{&1}")), &(&1 == :ok)) == 1
  end

  test "a token stays revoked past its expiry, for nodes whose clocks are behind" do
    # A mutant's run finds the keys of the run before.
    id = "#{System.os_time()}"
    Revoked.revoke(id, System.os_time(:second) - 1)
    assert Revoked.revoked?(id)
    refute Revoked.revoked?("b")
  end

  test "values and presence expire" do
    Values.put("a", %{"at" => 1})
    Online.seen("lobby", 1)
    assert {Values.get("a"), Online.online("lobby")} == {%{"at" => 1}, ["1"]}
    for key <- ["values:1:a", "online:lobby"], do: assert(redis(["TTL", key]) > 0)
  end

  test "a value cannot replace another key's counter" do
    Values.add("b", 5)
    Values.put("b:n", 1)
    assert Values.get("b:n") == 1
    assert Values.add("b", 0) == 5
  end

  test "another VM has the same key for a map, and its own slot for a pid" do
    paths =
      Enum.flat_map(
        [:elixir, :logger, :shop, :redix, :telemetry, :nimble_options],
        &[~c"-pa", ~c"#{Application.app_dir(&1, "ebin")}"]
      )

    {:ok, peer, _node} =
      :peer.start_link(%{connection: :standard_io, args: paths, wait_boot: 60_000})

    {:ok, _started} = :peer.call(peer, :application, :ensure_all_started, [:redix], 60_000)
    Values.put(%{first_seen: 1, second_seen: 2}, "found")
    assert Slots.take(:pids, Process.whereis(:init), 1) == :ok

    code = """
    Redix.start_link(System.fetch_env!("REDIS_URL"), name: Shop.Redix, sync_connect: true)
    {Shop.Values.get(%{second_seen: 2, first_seen: 1}), Shop.Slots.take(:pids, Process.whereis(:init), 1)}
    """

    assert {{"found", {:error, :full}}, _} = :peer.call(peer, Code, :eval_string, [code], 60_000)
  end

  test "the limiter passes while Redis is silent, and sends its caller no message" do
    Process.flag(:trap_exit, true)
    redis(["SET", "limiter:ann", 600, "EX", 600])
    :sys.suspend(Shop.Redix)
    answer = Limiter.check("ann")
    :sys.resume(Shop.Redix)
    assert answer == :ok
    eventually(fn -> Limiter.check("ann") != :ok end)
    redis(["PING"])
    refute_received _any
  end

  test "a late reply of etcd does not reach the caller", %{etcd_link: link} do
    :sys.suspend(link)
    assert Settings.put(:late, 0, "value") == {:error, :timeout}
    :sys.resume(link)
    eventually(fn -> match?({"value", _revision}, Settings.fetch(:late)) end)
    Settings.fetch(:late)
    refute_received _any
  end

  test "a handler that hangs, or whose task crashes, does not stop the consumer" do
    test = self()

    handle = fn
      "crash" -> Task.await(Task.async(fn -> exit(:failed) end))
      "hang" -> Process.sleep(:infinity)
      event -> send(test, event)
    end

    Enum.each(~w(crash hang good), &Events.publish/1)
    start_link_supervised!({Events, group: "billing", handle: handle})
    assert_receive "good"
    eventually(fn -> hd(redis(["XPENDING", "events:events", "billing"])) == 2 end)
  end
end
