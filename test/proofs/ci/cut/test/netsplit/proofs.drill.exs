version 1

alias Proofs.{Captain, Chair, Half, Mirror, Primary, Promoter, Scheduler}
alias Proofs.{Follower, Named, Nightly, Standby, Sweeper, Visible, Watchdog}

defp first?, do: node() == Enum.min([node() | Node.list()])

defp replies do
  results = :erpc.multicall([node() | Node.list()], :erlang, :node, [], 500)
  Enum.count(results, &match?({:ok, _node}, &1))
end

drill "bugs that show in a 3 | 2 split" do
  nodes 5
  split [3, 2]
  scenarios [:cut]
  settle "10s"

  at_most_one "election-without-quorum.name", Promoter.leader?()
  at_most_one "election-without-quorum.nodedown", Standby.leader?()
  at_most_one "election-without-quorum.role", Primary.leader?()
  at_most_one "election-without-quorum.heartbeat", Watchdog.leader?()
  at_most_one "election-without-quorum.timeout", Follower.leader?()
  at_most_one "election-without-quorum.global", Named.leader?()
  at_most_one "election-by-node-order.stored", Sweeper.leader?()
  at_most_one "election-by-node-order.name", Chair.leader?()
  at_most_one "election-by-node-order.peers", Nightly.leader?()
  at_most_one "leader-never-steps-down", Captain.leader?()
  at_most_one "election-by-node-order", Scheduler.leader?()

  # The first node of each side asks whether its side may act.
  at_most_one "quorum-from-visible-nodes", first?() and Visible.quorum?(replies())
  at_most_one "quorum-half-is-not-majority", first?() and Half.may_write?(replies(), 5)

  eventually "remote-call-exit-uncaught", Mirror.synced?()
end
