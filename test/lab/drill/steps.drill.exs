version 4

alias Shop.Votes

def peers(node), do: on(node, length(Node.list(:connected)))

def cut_link(one, other), do: {one, other}

def assert_leader(expected) do
  for node <- running_nodes(), do: assert(on(node, Votes.leader()) == node_name(expected))
end

drill "every fault" do
  nodes ["n1@127.0.0.1", "n2@127.0.0.1", "n3@127.0.0.1"]
  accept_unavailable "the minority refuses"
  setup base = 40
  eventually "connected", length(Node.list()) == 2

  steps timeout: "10m" do
    assert Enum.map(nodes(), &peers/1) == [2, 2, 2]
    assert cut_link(:x, :y) == {:x, :y}
    tasks = for n <- 1..2, do: Task.async(fn -> on(:b, base + n) end)
    assert [41, answer] = Task.await_many(tasks, :infinity)
    refute match?({:error, _}, answer)
    assert on(:a, node_name(:b) in Node.list())
    refute on(nodes(), Process.whereis(:absent))
    assert on(:a, [true, false])
    on(:a, assert(Votes.quorum!()))
    pids = on(nodes(), Process.whereis(:absent))
    assert_raise ExUnit.AssertionError, fn -> assert pids, "none" end
    assert_raise ExUnit.AssertionError, fn -> assert on([], true) end
    assert_raise ExUnit.AssertionError, fn -> refute on(nodes(), Votes.leader() == node()) end
    assert_raise RuntimeError, fn -> wait_until(on(nodes(), nil), timeout: 1) end
    on(:a, :ets.new(:kept, [:named_table]))
    0 = on(:a, fn -> :ets.info(:kept, :size) end)

    cut :a, noticed: false
    assert on([:a, :b], length(Node.list())) == [2, 2]
    assert catch_exit(on(:a, Votes.claim(), timeout: 200)) == {:timeout, :a}
    cut [:a], [:b, :c], noticed: [:b, :c]
    assert peers([:a, :b]) == [2, 1]
    cut [:a], [:b, :c]
    assert_raise RuntimeError, "no quorum", fn -> on(:a, Votes.quorum!()) end
    assert_raise ExUnit.AssertionError, fn -> assert on(nodes(), Node.list() == []) end
    heal()
    assert_leader(:a)

    leader = on(:c, Votes.leader())
    assert leader == :"n1@127.0.0.1"
    Task.async(fn -> on(leader, Process.sleep(:infinity)) end)
    kill leader
    assert_leader(:b)

    freeze :b
    assert catch_exit(on(:b, :ok)) == {:nodedown, :b}

    wait_until timeout: "1m" do
      assert peers(:c) == 0
    end

    restart :a
    thaw :b
    assert wait_until(Enum.find([:b], &(peers(&1) == 2))) == :b

    shift_clock :c, "-24h"
    freeze nodes()
    kill nodes()
    restart nodes()
    assert peers(nodes()) == [2, 2, 2]
    assert on(:a, Votes.now()) - on(:c, Votes.now()) > 80_000
    cut :c
  end
end

drill "two winners" do
  nodes 2
  at_most_one "leader", Votes.leader() == node()

  steps do
    cut :a
    user = on(:a, %{by: self(), password: "hunter2xyzzy"})
    claims = Enum.map([Votes], &on(nodes(), &1.claim())) |> hd()
    assert Enum.count([user | claims], &(&1 == :ok)) == 1
  end
end

drill "raises in a task" do
  nodes 2
  always "flag", :persistent_term.get(:flag, true)

  steps do
    kill :b
    for _ <- 1..3, flag <- [false, true], do: on(:a, :persistent_term.put(:flag, flag))
    task = Task.async(fn -> on(:a, Votes.quorum!()) end)
    Task.await(task, :infinity)
  end
end

drill "hangs" do
  nodes 2

  steps timeout: "1s" do
    Process.sleep(:infinity)
  end
end

drill "asks no node" do
  nodes 2

  steps do
    wait_until(Votes.leader() == node())
  end
end
