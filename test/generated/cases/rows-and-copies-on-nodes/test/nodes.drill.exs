version(5)

alias Shop.{Desk, Local, Online, Repo, Revoked, Room, Scores, Settings}

drill "a row keeps every acknowledged write while its process moves" do
  steps do
    assert on(:a, everywhere(&write_and_stop/1)) == [:ok]
    assert on(:a, sql("SELECT count(*) FROM room, jsonb_object_keys(data)")) == [[120]]

    # A connection moves from a to b.
    assert on(:a, Room.call(2, {:put, :n, 1})) == :ok
    assert on(:b, {Room.start(2), Room.call(2, :stop)}) == {:moved, :ok}
    assert on(:b, Room.start(2)) == {:ok, :ok}

    # The former owner stops without freeing its successor's row.
    on(:b, Supervisor.terminate_child(Shop.Supervisor, Room.Heartbeat))
    assert on(:c, Room.call(2, {:put, :m, 2})) == :ok
    assert on(:b, Room.start(2)) == :moved
    assert on(:a, sql("SELECT owner FROM room WHERE id = '2'")) == [["#{node_name(:c)}"]]

    stop(:c)
    assert on(:a, {Room.call(2, {:get, :n}), Room.call(2, {:get, :m})}) == {1, 2}
  end
end

drill "copies follow concurrent changes, and local state stays local" do
  steps do
    assert on(:a, everywhere(&read_and_change/1)) == [:ok]
    stored = on(:a, List.flatten(sql("SELECT value FROM settings ORDER BY key::int")))

    for name <- nodes() do
      wait_until(on(name, Enum.map(1..10, &Settings.get/1)) == stored)
      wait_until(on(name, Enum.all?(1..10, &Revoked.revoked?("#{&1}"))))
      assert on(name, Scores.top(:board, 1)) == [{"player", 120}]
      assert on(name, Desk.call(%{id: 1}, {:get, :node})) == node_name(name)
      assert on(name, Local.get(1, 600_000, fn _key -> :again end)) == node_name(name)
    end

    on(:a, sql("DELETE FROM settings"))
    assert on(:b, Enum.map(1..10, &Settings.get/1)) == stored

    {:ok, connection} = on(:a, Agent.start(fn -> Online.enter(1) end))
    wait_until(on(:b, Online.online?(1)))
    on(:a, Process.exit(connection, :kill))
    wait_until(not on(:b, Online.online?(1)))
  end
end

def sql(statement), do: Repo.query!(statement).rows

def everywhere(work) do
  requests =
    for node <- [node() | Node.list()], caller <- 1..4 do
      :erpc.send_request(node, fn -> work.("#{node} #{caller}") end)
    end

  requests |> Enum.flat_map(&:erpc.receive_response/1) |> Enum.uniq()
end

def write_and_stop(caller) do
  for n <- 1..10 do
    if n == 5, do: Room.call(1, :stop)
    Room.call(1, {:put, "#{caller} #{n}", n})
  end
end

def read_and_change(caller) do
  for n <- 1..10 do
    Settings.put(n, caller)
    Settings.get(n)
    Revoked.revoked?("#{n + 1}")
    Revoked.revoke("#{n}", 0)
    Scores.add(:board, :player, 1)
    Local.get(n, 600_000, fn _key -> node() end)
    Desk.call(%{id: n}, {:put, :node, node()})
  end
end
