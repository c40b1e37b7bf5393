version 1

alias Proofs.{Gateways, Heartbeat, Lease, Load, Majority, Members, Profile, Repeater, Retry}
alias Proofs.{Routes, Sessions, Shards, Status, Stopwatch, Versions, Workers}

defp pause, do: Process.sleep(200)

defp connected, do: MapSet.new(Node.list())

# Connected nodes give a value, and the killed one gives an error.
defp answers?(members, ask) do
  Enum.all?(members -- [node()], fn node ->
    elem(ask.(node), 0) == if(node in Node.list(), do: :ok, else: :error)
  end)
end

drill "bugs that show when a clock is stepped or a node is killed" do
  nodes 3
  scenarios [:clock, :kill]
  settle "8s"

  setup do
    members = [node() | Node.list()]
    owners = Map.new(1..60, &{&1, Shards.owner(&1)})
    [_, _, _] = owners |> Map.values() |> Enum.uniq()
  end

  always "clock-wall-lease", Lease.valid?(:fresh) and not Lease.valid?(:expired)
  always "clock-wall-elapsed-state", Heartbeat.beat() == :alive

  always "clock-wall-elapsed" do
    Repeater.holds?(Stopwatch, fn -> Stopwatch.measure(&pause/0) in 1..60_000 end)
  end

  always "clock-wall-local-deadline" do
    Repeater.holds?(Retry, fn ->
      fail_once = fn -> Process.put(:result, :done) || (pause() && nil) end
      Process.delete(:result)
      Retry.run(fail_once) == :done
    end)
  end

  always "clock-wall-conflict-winner" do
    Repeater.holds?(Profile, fn ->
      old = Profile.put(%{name: nil, updated_at: 0}, "old")
      pause()
      new = Profile.put(old, "new")
      Profile.merge(old, new) == new and Profile.merge(new, old) == new
    end)
  end

  eventually "global-singleton-no-takeover", is_pid(GenServer.whereis({:global, Proofs.Biller}))
  eventually "quorum-forgets-self", Majority.quorum?()
  eventually "nodedown-handled-as-nodeup", Routes.all() == connected()
  eventually "nodedown-not-handled", Members.all() == connected()
  eventually "monitor-nodes-message-shape", Gateways.all() == connected()
  eventually "node-event-unhandled", Workers.all() == connected()
  eventually "rpc-badrpc-unhandled", answers?(members, &Versions.of/1)
  eventually "erpc-badrpc-clause", answers?(members, &Load.of/1)
  eventually "remote-call-exit-unhandled", answers?(members, &Status.of/1)
  eventually "rescue-misses-exit", answers?(members, &Sessions.of/1)

  eventually "hash-ring-by-modulo" do
    kept = Enum.filter(owners, fn {_key, owner} -> owner in [node() | Node.list()] end)
    Enum.all?(kept, fn {key, owner} -> Shards.owner(key) == owner end)
  end
end
