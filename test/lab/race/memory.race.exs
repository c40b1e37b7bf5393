version 1

alias Memory.{Local, Replica, Shared, Store}

race "bug: ETS" do
  a Local.visit()
  observe Local.count()
  nodes 1
  switches 1
end

race "fix: ETS" do
  a Local.visit_atomically()
  observe Local.count()
  nodes 1
  switches 1
end

race "bug: capture" do
  a Local.visit_by_capture()
  observe Local.count()
  nodes 1
  switches 1
end

race "bug: Task" do
  a Local.visit_in_task()
  observe Local.count()
  nodes 1
  switches 1
end

race "fix: Task" do
  a Shared.locked(:visits, &Local.visit_in_task/0)
  observe Local.count()
  nodes 1
  switches 1
end

race "bug: two nodes" do
  a Local.visit_on_one_node()
  observe Local.count()
  switches 1
end

race "fix: two nodes" do
  a Local.visit_on_all_nodes()
  observe Local.count()
  switches 1
end

race "bug: atomics" do
  a Local.ticket()
  nodes 1
  switches 1
end

race "fix: atomics" do
  a Local.ticket_by_exchange()
  nodes 1
  switches 2
end

race "bug: persistent_term" do
  a Local.enable(:x)
  b Local.enable(:y)
  observe :persistent_term.get(:flags, [])
  nodes 1
  switches 1
end

race "fix: persistent_term" do
  a Shared.locked(:flags, fn -> Local.enable(:x) end)
  b Shared.locked(:flags, fn -> Local.enable(:y) end)
  observe :persistent_term.get(:flags, [])
  nodes 1
  switches 1
end

race "bug: Cachex" do
  a Local.hit()
  observe Cachex.get(:cache, :hits)
  nodes 1
  switches 1
end

race "fix: Cachex" do
  a Shared.locked(:hits, &Local.hit/0)
  observe Cachex.get(:cache, :hits)
  nodes 1
  switches 1
end

race "bug: PubSub" do
  a Local.pay(:early)
  b :ok
  observe Replica.items()
  nodes 1
  switches 1
end

race "fix: PubSub" do
  a Local.pay(:late)
  b :ok
  observe Replica.items()
  nodes 1
  switches 1
end

race "bug: GenServer" do
  a Store.add(:n)
  observe Store.all()
  switches 1
end

race "fix: GenServer" do
  a Store.add_atomically(:n)
  observe Store.all()
  switches 1
end

race "bug: Agent" do
  setup do
    {:ok, account} = Agent.start_link(fn -> 0 end)
  end

  a Shared.deposit(account)
  observe Shared.balance(account)
  switches 1
end

race "fix: Agent" do
  setup do
    {:ok, account} = Agent.start_link(fn -> 0 end)
  end

  a Agent.update(account, &(&1 + 10))
  observe Shared.balance(account)
  switches 1
end

race "bug: :global" do
  a Shared.lead()
  switches 1
end

race "fix: :global" do
  a Shared.lead_by_name()
  switches 1
end

race "bug: start" do
  a Shared.open()
  switches 1
end

race "fix: start" do
  a Shared.open_or_join()
  switches 1
end

race "bug: Mnesia" do
  setup do
    :mnesia.sync_transaction(fn -> :mnesia.write({:stock, :tea, 5}) end)
  end

  a Shared.take()
  observe :mnesia.dirty_read(:stock, :tea)
  switches 1
end

race "fix: Mnesia" do
  setup do
    :mnesia.sync_transaction(fn -> :mnesia.write({:stock, :tea, 5}) end)
  end

  a Shared.take_in_transaction()
  observe :mnesia.dirty_read(:stock, :tea)
  switches 1
end

race "bug: Redis" do
  setup do
    Redix.command!(:redis, ["DEL", "seat"])
  end

  a Shared.claim("ann")
  b Shared.claim("bob")
  switches 1
end

race "fix: Redis" do
  setup do
    Redix.command!(:redis, ["DEL", "seat"])
  end

  a Shared.claim_if_free("ann")
  b Shared.claim_if_free("bob")
  switches 1
end

race "correct: locks in one order" do
  a Shared.transfer(:x, :y)
  switches 1
end

race "correct: a lock that is only tried" do
  a Shared.try_job()
  observe Store.all()
  switches 1
end

race "correct: a spin lock that sleeps" do
  a Local.visit_under_spin_lock(&Local.nap/0)
  observe Local.count()
  nodes 1
  switches 1
end

race "correct: a spin lock that does not sleep" do
  a Local.visit_under_spin_lock(fn -> :ok end)
  observe Local.count()
  nodes 1
  switches 1
end

race "correct: random values, times and pids" do
  a Shared.session(:ann)
  b Shared.session(:bob)
  observe Store.all()
  switches 1
end

race "correct: replication by a timer" do
  a Replica.add(:x)
  b Replica.add(:y)
  observe Replica.items()
  switches 1
end

race "correct: a process that polls for ever" do
  a Shared.watch(:x)
  b Store.add_atomically(:n)
  observe Store.all()
  nodes 1
  switches 1
end

race "correct: failed attempts are counted" do
  a Local.fail_login()
  observe Local.count()
  nodes 1
end

race "bug: a setting, in a pool sized by the cores" do
  a Memory.Setting.add_in_pool()
  observe Application.get_env(:memory, :count)
  nodes 1
  switches 1
end
