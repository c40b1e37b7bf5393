version 5

alias Shop.Votes

def reaches?(from, to, ms \\ 30_000),
  do: on(from, :rpc.call(node_name(to), :erlang, :node, [], ms) == node_name(to))

def full?(from, to),
  do: on(from, Process.send({:nobody, node_name(to)}, :hello, [:nosuspend]) == :nosuspend)

def suspended, do: Enum.count(Process.list(), &(Process.info(&1, :status) == {:status, :suspended}))

def files, do: ["data", Path.join(System.tmp_dir!(), "data")]

drill "links, traffic and disks" do
  nodes 3

  steps timeout: "10m" do
    cut_link(:a, :b)
    refute reaches?(:a, :b, 200) or reaches?(:b, :a, 200)
    assert reaches?(:a, :c) and reaches?(:b, :c)
    assert on(nodes(), length(Node.list()) == 2)
    refute full?(:a, :b)
    cut_link(:b, :a, traffic: true)
    assert [full?(:a, :b), full?(:b, :a), full?(:a, :c)] == [true, true, false]
    heal()

    cut(:c, traffic: true)
    assert [full?(:a, :c), full?(:c, :b), full?(:a, :b)] == [true, true, false]
    c = node_name(:c)
    sender = on(:a, spawn(fn -> Agent.cast({Votes, c}, fn _ -> :late end) end))
    wait_until(on(:a, Process.info(sender, :status) == {:status, :suspended}))
    before = on(:c, suspended())
    cut(:c, noticed: false, traffic: true)
    assert on(:c, suspended()) < before + 10
    heal()
    assert on(:c, Agent.get(Votes, & &1)) == :late
    assert on(nodes(), suspended() == 0)

    cut(:a, noticed: [:b, :c], traffic: true)
    assert full?(:a, :b)
    on(:a, File.write!("kept", ""))
    stop(:a)
    heal()
    restart(:a)
    assert on(:a, File.exists?("kept"))

    on(nodes(), Enum.each(["mix.exs" | files()], &File.write!(&1, "written")))
    cut_link(:a, :b)
    restart(:a, disk: :empty)
    refute on(:a, Enum.any?(files(), &File.exists?/1))
    assert on(:a, File.read!("mix.exs") =~ "defmodule")
    assert on([:b, :c], Enum.all?(files(), &File.exists?/1))
    refute on(:a, node_name(:b) in Node.list())
    heal()
    assert on(nodes(), :global.sync() == :ok, timeout: "1m")

    cut_link(:a, :b)
    cut(:c)
    refute reaches?(:a, :b, 200)
    heal()
    assert reaches?(:a, :b) and reaches?(:b, :c)
  end
end

def leader? do
  answers = :erpc.multicall([node() | Node.list()], :erlang, :node, [], 1_500)
  reached = for {:ok, name} <- answers, do: name
  length(reached) >= 2 and Enum.min(reached) == node()
end

drill "two majorities" do
  nodes 3
  at_most_one "leader", leader?()

  steps do
    cut_link(:a, :b)
  end
end
