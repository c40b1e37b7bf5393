# A bug and its fix for each kind of pause. A comment names the race that must be reported at its line.
defmodule Memory do
  def start(_type, _arguments) do
    :ets.new(:counts, [:named_table, :public])
    :persistent_term.put(:tickets, :atomics.new(1, []))
    :ok = :mnesia.start()
    {:ok, _} = :mnesia.change_config(:extra_db_nodes, Node.list())

    with {:aborted, {:already_exists, _}} <- :mnesia.create_table(:stock, []),
         do: :mnesia.add_table_copy(:stock, node(), :ram_copies)

    children = [
      {Phoenix.PubSub, name: Memory.Bus},
      {Cachex, [:cache, [limit: 10]]},
      {Redix, port: String.to_integer(System.fetch_env!("REDIS_PORT")), name: :redis},
      {PartitionSupervisor, child_spec: {Agent, fn -> nil end}, name: Memory.Pool},
      Memory.Store,
      Memory.Replica
    ]

    Supervisor.start_link(children, strategy: :one_for_one)
  end
end

defmodule Memory.Store do
  use GenServer
  @name {:global, __MODULE__}

  def start_link(_), do: with({:error, _} <- GenServer.start_link(__MODULE__, %{}, name: @name), do: :ignore)
  def get(key), do: GenServer.call(@name, {:get, key})
  def all, do: GenServer.call(@name, :all)
  def set(key, value), do: GenServer.cast(@name, {:put, key, value})

  def add(key) do
    count = get(key) || 0
    GenServer.call(@name, {:put, key, count + 1}) # GenServer
  end

  def add_atomically(key), do: GenServer.call(@name, {:add, key})

  def init(state), do: {:ok, state}
  def handle_call(:all, _, state), do: {:reply, state, state}
  def handle_call({:get, key}, _, state), do: {:reply, state[key], state}
  def handle_call({:put, key, value}, _, state), do: {:reply, :ok, Map.put(state, key, value)}
  def handle_call({:add, key}, _, state), do: {:reply, :ok, Map.update(state, key, 1, &(&1 + 1))}
  def handle_cast({:put, key, value}, state), do: {:noreply, Map.put(state, key, value)}
end

defmodule Memory.Replica do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, [], name: __MODULE__)
  def add(item), do: GenServer.call(__MODULE__, {:add, item})
  def items, do: GenServer.call(__MODULE__, :items)

  def init(items) do
    Phoenix.PubSub.subscribe(Memory.Bus, "orders")
    {:ok, items}
  end

  def handle_call(:items, _, items), do: {:reply, Enum.sort(items), items}

  def handle_call({:add, item}, _, items) do
    for node <- Node.list(), do: :timer.apply_after(30, :erlang, :send, [{__MODULE__, node}, {:added, item}])
    {:reply, :ok, [item | items]}
  end

  def handle_info({:added, item}, items), do: {:noreply, [item | items]}

  def handle_info(:paid, items) do
    if :ets.member(:counts, :paid), do: {:noreply, [:parcel | items]}, else: {:noreply, items}
  end
end

defmodule Memory.Local do
  def count, do: :ets.tab2list(:counts)
  defp read(key), do: :counts |> :ets.lookup(key) |> Keyword.get(key, 0)

  def visit do
    count = read(:visits)
    :ets.insert(:counts, {:visits, count + 1}) # ETS
  end

  def visit_atomically, do: is_integer(:ets.update_counter(:counts, :visits, 1, {:visits, 0}))

  def visit_by_capture do
    count = read(:visits)
    Enum.zip_with([:counts], [{:visits, count + 1}], &:ets.insert/2) # capture
  end

  def visit_in_task do
    Task.await(
      Task.async(fn ->
        count = read(:visits)
        :ets.insert(:counts, {:visits, count + 1}) # Task
      end)
    )
  end

  def visit_on_one_node do
    :ets.update_counter(:counts, :visits, 1, {:visits, 0}) # two nodes
    :ok
  end

  def visit_on_all_nodes do
    :erpc.multicall([node() | Node.list()], :ets, :update_counter, [:counts, :visits, 1, {:visits, 0}])
    :ok
  end

  def visit_under_spin_lock(wait) do
    if :ets.insert_new(:counts, {:lock}) do
      :ets.insert(:counts, {:visits, read(:visits) + 1})
      :ets.delete(:counts, :lock)
    else
      wait.()
      visit_under_spin_lock(wait)
    end
  end

  def fail_login do
    visit_atomically()
    {:error, :wrong_password}
  end

  def nap, do: Process.sleep(1)

  def ticket do
    tickets = :persistent_term.get(:tickets)
    number = :atomics.get(tickets, 1) + 1
    :atomics.put(tickets, 1, number) # atomics
    number
  end

  def ticket_by_exchange do
    tickets = :persistent_term.get(:tickets)
    last = :atomics.get(tickets, 1)
    if :atomics.compare_exchange(tickets, 1, last, last + 1) == :ok, do: last + 1, else: ticket_by_exchange()
  end

  def enable(flag) do
    flags = :persistent_term.get(:flags, [])
    :persistent_term.put(:flags, Enum.sort([flag | flags])) # persistent_term
  end

  def hit do
    {:ok, hits} = Cachex.get(:cache, :hits)
    Cachex.put(:cache, :hits, (hits || 0) + 1, expire: 60_000) # Cachex
  end

  def pay(:early) do
    Phoenix.PubSub.broadcast(Memory.Bus, "orders", :paid)
    :ets.insert(:counts, {:paid}) # PubSub
  end

  def pay(:late) do
    :ets.insert(:counts, {:paid})
    Phoenix.PubSub.broadcast(Memory.Bus, "orders", :paid)
  end
end

defmodule Memory.Shared do
  def locked(name, fun), do: :global.trans({name, self()}, fun)

  def transfer(from, to) do
    locked(from, fn -> locked(to, fn -> :ok end) end)
  end

  def try_job do
    with :aborted <- :global.trans({:job, self()}, fn -> Memory.Store.add(:runs) end, [node() | Node.list()], 0), do: :busy
  end

  def lead do
    if :global.whereis_name(:leader) == :undefined do
      :global.re_register_name(:leader, spawn(fn -> Process.sleep(:infinity) end)) # :global
      :leader
    else
      :follower
    end
  end

  def lead_by_name do
    if :global.register_name(:leader, spawn(fn -> Process.sleep(:infinity) end)) == :yes, do: :leader, else: :follower
  end

  def balance(account), do: Agent.get(account, & &1)

  def deposit(account) do
    balance = balance(account)
    Agent.update(account, fn _ -> balance + 10 end) # Agent
  end

  def open do
    with :undefined <- :global.whereis_name(:room) do
      {:ok, room} = Agent.start(fn -> [] end, name: {:global, :room}) # start
      room
    end
  end

  def open_or_join do
    with {:error, {:already_started, room}} <- Agent.start(fn -> [] end, name: {:global, :room}), do: {:ok, room}
  end

  def take do
    [{:stock, :tea, count}] = :mnesia.dirty_read(:stock, :tea)
    :mnesia.dirty_write({:stock, :tea, count - 1}) # Mnesia
  end

  def take_in_transaction do
    :mnesia.transaction(fn ->
      [{:stock, :tea, count}] = :mnesia.read(:stock, :tea, :write)
      :mnesia.write({:stock, :tea, count - 1})
    end)
  end

  def claim(user) do
    if Redix.command!(:redis, ["GET", "seat"]) == nil do
      Redix.command!(:redis, ["SET", "seat", user]) # Redis
      :ok
    else
      {:error, :taken}
    end
  end

  def claim_if_free(user) do
    if Redix.command!(:redis, ["SET", "seat", user, "NX"]), do: :ok, else: {:error, :taken}
  end

  def session(user) do
    session = %{
      token: Base.encode16(:crypto.strong_rand_bytes(8)),
      colour: Enum.random([:red, :green, :blue]),
      serial: System.unique_integer([:positive]),
      at: {DateTime.utc_now(), System.system_time(:second), System.monotonic_time()},
      owner: {self(), node(), "#{node()}", make_ref()}
    }

    Memory.Store.set(user, session)
    {:ok, session}
  end

  def watch(name) do
    spawn(fn -> Stream.repeatedly(fn -> Memory.Store.set(name, Process.sleep(1)) end) |> Stream.run() end)
    :ok
  end
end

defmodule Memory.Setting do
  def add_in_pool, do: Agent.get({:via, PartitionSupervisor, {Memory.Pool, self()}}, fn _ -> add() end)

  defp add do
    count = Application.get_env(:memory, :count, 0)
    Application.put_env(:memory, :count, count + 1) # a setting, in a pool sized by the cores
  end
end
