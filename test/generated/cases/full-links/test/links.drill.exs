version 5

alias Shop.{Guard, Limiter, Repair, Skew, Table, Trace}

defmodule Replica do
  def fetch(key), do: :persistent_term.get(key, :error)

  def put_if_newer(key, version, value),
    do: :persistent_term.put(key, max(fetch(key), {:ok, version, value}))
end

drill "a full link blocks no table, limit, quorum read, traced call or check" do
  steps timeout: "4m" do
    [a, b, c] = all = Enum.map(nodes(), &node_name/1)

    # This burst fills a healthy link too, and must arrive whole. So must the sync of a late server.
    on(:a, Enum.each(1..1_200, &Table.put(&1, :binary.copy("x", 10_000))))
    wait_until(on([:b, :c], :ets.info(Table, :size) == 1_200))
    on(:b, Supervisor.terminate_child(Shop.Supervisor, Table))
    on(:b, Supervisor.restart_child(Shop.Supervisor, Table))
    wait_until(on(:b, :ets.info(Table, :size) == 1_200))

    cut(:c, traffic: true)

    for round <- 1..2 do
      assert on(:a, Table.put(:key, round)) == :ok
      wait_until(on(:b, Table.lookup(:key)) == [{a, round}])
      assert on(:a, Enum.count(1..700, fn _ -> Limiter.check(round) == :ok end)) == 600
      wait_until(on(:b, :ets.match(Limiter, {{:_, round, a}, 700})) != [])
      assert {:error, {:retry_after, _seconds}} = on(:b, Limiter.check(round))
    end

    on(:b, Replica.put_if_newer(:colour, 1, :red))
    assert on(:a, Repair.read(all, Replica, :colour)) == {:ok, :red}
    wait_until(on(:a, Replica.fetch(:colour)) == {:ok, 1, :red})

    assert on(:a, failure(c, 100)) == {:erpc, :timeout}
    assert {:exception, :refused, _stack} = on(:a, failure(b, 30_000))

    # A blocked call would have returned only when the link closed.
    assert node_name(:c) in on(:a, Node.list())
    heal()
    wait_until(on(:c, Table.lookup(:key)) == [{a, 2}])

    # The checks of quorum and skew answer with one full link, and then with two.
    wait_until(on(:a, :persistent_term.get(:quorum, nil)) == :reached)
    wait_until(match?({:ok, _offset, _error}, on(:a, Skew.of(b))))
    cut_link(:a, :b, traffic: true)
    wait_until(on(:a, Guard.run(fn -> :ran end)) == {:ok, :ran})
    assert on(:a, Skew.of(b, 200)) == {:error, :timeout}

    cut_link(:a, :c, traffic: true)
    assert {{:error, {:no_quorum, %{visible: visible}}}, {:messages, []}} = on(:a, trapping())
    assert visible < 2
    wait_until(on(:a, :persistent_term.get(:quorum)) == :lost, timeout: "15s")
    assert b in on(:a, Node.list())
  end
end

def failure(node, timeout) do
  Trace.call(node, :erlang, :error, [:refused], timeout)
catch
  :error, reason -> reason
end

def trapping do
  Process.flag(:trap_exit, true)
  {Guard.run(fn -> :ran end), Process.info(self(), :messages)}
end
