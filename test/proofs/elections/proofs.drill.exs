version 5

alias Proofs.{Captain, Chair, Follower, Guarded, Named, Nightly, Primary, Promoter}
alias Proofs.{Scheduler, Standby, Sweeper, Watchdog}

defp elections do
  [Captain, Chair, Follower, Named, Nightly, Primary, Promoter] ++
    [Scheduler, Standby, Sweeper, Watchdog]
end

defp leaders(election, among), do: Enum.filter(among, &on(&1, election.leader?()))

defp without_one_leader(elections, among) do
  Enum.reject(elections, &match?([_], leaders(&1, among)))
end

defp sitting_leaders do
  wait_until(without_one_leader(elections(), nodes()) == [], timeout: "40s")
  elections() |> Enum.flat_map(&leaders(&1, nodes())) |> Enum.uniq()
end

# The guard of a plain function only decides who takes over.
defp taking_over(among, lost) do
  name = node_name(lost)
  Enum.filter(among, &on(&1, Guarded.elect_leader(name) == :ok))
end

drill "kill" do
  nodes 5

  steps timeout: "4m" do
    [lost | _] = old = sitting_leaders()
    kill(old)
    rest = running_nodes()

    for election <- elections() do
      wait_until(leaders(election, rest) != [], timeout: "40s")
    end

    assert without_one_leader(elections(), rest) == []
    assert [_] = taking_over(rest, lost)

    kill(Enum.drop(rest, 2))
    for election <- elections(), do: wait_until(leaders(election, running_nodes()) == [])
    assert taking_over(running_nodes(), lost) == []
  end
end

drill "a cut with traffic, and a kill on its larger side" do
  nodes 5

  steps timeout: "4m" do
    [lost | _] = old = sitting_leaders()
    rest = nodes() -- old
    cut(old, rest, traffic: true)

    # Watchdog blocks in its own heartbeat, which the caveat names.
    for election <- elections() -- [Watchdog], do: wait_until(leaders(election, old) == [])
    assert on(lost, Guarded.elect_leader(:gone@nowhere), timeout: "10s") == nil

    cut(old, rest, noticed: rest, traffic: true)
    wait_until(without_one_leader(elections(), rest) == [], timeout: "40s")
    assert [_] = taking_over(rest, lost)

    kill(Enum.drop(rest, 2))
    for election <- elections(), do: wait_until(leaders(election, Enum.take(rest, 2)) == [])
  end
end
