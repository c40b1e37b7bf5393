version 1

# Each setup also matches what calls return one after another, so that an edit which does nothing fails it.

alias Proofs.{Accounts, Exports, Hits, Locks, Queue, Room, Seats, Session, Stock, Tickets, Tides}

race "ets-read-modify-write" do
  setup [:allow, :allow, :deny] = Enum.map(1..3, fn _ -> Hits.hit(0) end)
  a Hits.hit(1)
  observe Hits.all()
  nodes 1
end

race "ets-check-then-insert" do
  setup [:ok, {:error, :taken}] = [Locks.lock(0, :ann), Locks.lock(0, :bob)]
  a Locks.lock(1, :ann)
  b Locks.lock(1, :bob)
  nodes 1
end

race "ets-emptied-then-filled" do
  setup do
    Tides.renew(oslo: 1, bergen: 1)
    Tides.renew(oslo: 2)
    [{:ok, 2}, {:error, :unknown_port}] = [Tides.next(:oslo), Tides.next(:bergen)]
  end

  a Tides.renew(oslo: 3)
  b Tides.next(:oslo)
  nodes 1
end

race "kv-get-then-put.agent" do
  setup [:ok, 7] = [Tickets.sell(3), Tickets.left()]
  a Tickets.sell(1)
  b Tickets.sell(2)
  observe Tickets.left()
  nodes 1
end

race "kv-get-then-put.server" do
  setup [:ok, 3] = [Stock.take(:tea, 2), Stock.left(:tea)]
  a Stock.take(:tea, 1)
  b Stock.take(:tea, 2)
  observe Stock.left(:tea)
  nodes 1
end

race "mnesia-dirty-read-modify-write.claim" do
  setup do
    :mnesia.clear_table(:seat)
    [:ok, {:error, :taken}] = [Seats.claim(0, :ann), Seats.claim(0, :bob)]
  end

  a Seats.claim(1, :ann)
  b Seats.claim(1, :bob)
  observe Enum.sort(Seats.taken())
  nodes 1
end

race "mnesia-dirty-read-modify-write" do
  setup do
    :mnesia.dirty_write({:accounts, 1, 0})
    :ok = Accounts.deposit(1, 100)
    [{:accounts, 1, 100}] = :mnesia.dirty_read(:accounts, 1)
  end

  a Accounts.deposit(1, 1)
  b Accounts.deposit(1, 2)
  observe :mnesia.dirty_read(:accounts, 1)
  nodes 1
end

race "registry-check-then-act" do
  a 1 = Agent.get(Room.find_or_start(1), & &1)
  nodes 1
end

race "stop-of-found-process" do
  setup do
    {:ok, old} = Session.connect(:ann)
    {:ok, _new} = Session.connect(:ann)
    false = Process.alive?(old)
  end

  a Session.connect(:ann)
  nodes 1
end

race "global-lock-shared-requester" do
  setup do
    :ets.insert(:queue, [{1}, {2}, {3}])
    1 = Queue.pop()
  end

  a Queue.pop()
  observe :ets.tab2list(:queue)
  nodes 1
end

race "global-lock-result-ignored" do
  setup [:ok, [:users]] = [Exports.run(:users), Exports.done()]
  a Exports.run(:orders)
  b Exports.run(:invoices)
  observe Exports.done()
  accept :raises, "the edit raises where the lock is busy"
  nodes 1
end
