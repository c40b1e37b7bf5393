version 5

alias Shop.{Cart, Copies, Counter, Likes, Relay, Shared}

drill "a full link blocks no counter, relay, cache or CRDT" do
  steps timeout: "4m" do
    on(:c, Counter.add(:sockets, 5))
    wait_until(on(:a, Counter.total(:sockets)) == 5)
    on(:c, Supervisor.terminate_child(Shop.Supervisor, Counter))
    on(:c, Supervisor.restart_child(Shop.Supervisor, Counter))
    wait_until(on(:a, Counter.total(:sockets)) == 0)

    assert on(:a, Copies.get(:key, 600_000, fn _ -> :first end)) == :first
    wait_until(on(:b, Cachex.exists?(Copies.Cache, :key)) == {:ok, true})
    assert on(:b, Copies.get(:key, 600_000, fn _ -> :second end)) == :first

    listener = on(:b, listen("news"))
    wait_until(on(:a, length(:pg.get_members(Relay.Scope, "local"))) == 3)
    cut(:c, traffic: true)
    on(:c, Cart.put("ann", :tea, 1))

    for round <- 1..2 do
      on(:a, Counter.add(:sockets))
      wait_until(on(:b, Counter.total(:sockets)) == round)
      on(:a, Relay.broadcast("news", round))
      assert on(:a, Copies.get(round, 600_000, & &1)) == round
      on(:a, {Cart.put("ann", :book, round), Likes.add(:post), Shared.put(:key, round)})
      wait_until(on(:b, Cart.items("ann")) == %{book: round})
      wait_until(on(:b, {Likes.total(:post), Shared.get(:key)}) == {round, round})
    end

    wait_until(on(:b, Process.info(listener, :messages)) == {:messages, [1, 2]})

    # A blocked call would have returned only when the link closed.
    assert node_name(:c) in on(:a, Node.list())
    heal()
    wait_until(on(nodes(), Cart.items("ann") == %{book: 2, tea: 1}))
  end
end

def listen(topic) do
  caller = self()

  spawn(fn ->
    Phoenix.PubSub.subscribe(Shop.PubSub, topic)
    send(caller, {:listening, self()})
    Process.sleep(:infinity)
  end)

  receive do: ({:listening, pid} -> pid)
end
