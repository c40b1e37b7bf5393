version(6)

alias MyApp.Thing

# Not promised: one limit for both sides of a cut.
drill "connected nodes share one limit while a third is silent" do
  steps do
    cut(:c, traffic: true)

    for round <- 1..2 do
      # Each try has a new client, because a minute can end during one.
      wait_until do
        client = {round, System.unique_integer()}
        on(:a, Enum.find(Stream.repeatedly(fn -> Thing.check(client) end), &(&1 != :ok)))
        Process.sleep(2_000)
        on(:b, Thing.check(client)) != :ok
      end
    end

    # A blocked call would have returned only when the link closed.
    assert node_name(:c) in on(:a, Node.list())
  end
end
