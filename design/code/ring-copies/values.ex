defmodule MyApp.Thing do
  @moduledoc """
  In-memory values with up to three replicas each. A value that has reached a second replica
  survives the loss of a node.

      MyApp.Thing.update("room-1", fn seats -> (seats || 0) + 1 end)

  The key determines the replicas, and the first of them handles writes. In a partition each side
  continues with the copies that it has, and afterwards the one with more updates wins.

  A node that has just started would take every key for new, so its calls wait until it has
  connected to the cluster, for at most `@discovery` milliseconds.

  A stopping node does not hand off its data: wait until its copies are replicated elsewhere
  before you stop the next.
  """

  use GenServer

  @copies 3
  # Longer than a new node takes to connect to the others.
  @discovery 10_000

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc """
  Updates a value, one update at a time. The function gets nil for a new key. It can run twice, so
  give it no side effects, such as another update. A timeout raises, and the update may still apply.
  """
  def update(key, change) when is_function(change, 1) do
    await_cluster()
    run = &call_each([&1], {__MODULE__, :update_here, [key, change]}, 15_000)

    # During a deploy, the owner can lack the function's code. The locks make any node safe.
    result =
      with [{_node, {:error, {:exception, error, _stack}}}]
           when error == :undef or elem(error, 0) == :badfun <- run.(hd(owners(key))),
           do: run.(node())

    case result do
      [{_node, {:ok, :ok}}] -> :ok
      [{_node, {:error, {:exception, error, stack}}}] -> :erlang.raise(:error, error, stack)
      [{_node, {:exit, {:exception, reason}}}] -> exit(reason)
      [{_node, {kind, reason}}] -> :erlang.raise(kind, reason, [])
    end
  end

  def get(key) do
    await_cluster()
    elem(newest(owners(key), key), 1)
  end

  defp await_cluster do
    with deadline when deadline != nil <- :persistent_term.get(__MODULE__, nil) do
      if System.monotonic_time(:millisecond) > deadline or not Node.alive?() or connected?() do
        :persistent_term.put(__MODULE__, nil)
      else
        Process.sleep(50)
        await_cluster()
      end
    end
  end

  # One peer is not enough: the key's replicas may be among the nodes that it knows.
  defp connected? do
    peers = Node.list()
    lists = for {_peer, {:ok, nodes}} <- call_each(peers, {Node, :list, []}, 1_000), do: nodes
    lists != [] and Enum.all?(lists, &(&1 -- [node() | peers] == []))
  end

  @doc "The replicas of a key. Adding or removing a node moves only its share of the keys."
  def owners(key) do
    [node() | Node.list()]
    |> Enum.sort_by(&{:erlang.phash2({key, &1}), &1})
    |> Enum.take(@copies)
  end

  @doc false
  def update_here(key, change) do
    # A function that hangs must not keep the lock.
    {:ok, timer} = :timer.kill_after(20_000)
    answering = Map.keys(ask(owners(key), {:copy_of, key}))
    # Lock every replica: when a node joins, the previous first owner may still be updating.
    locked(key, answering, fn ->
      {version, value} = newest(answering, key)
      new = %{key => {version + 1, change.(value)}}
      [_ | _] = Map.keys(ask(owners(key), {:copy, new}))
    end)

    :timer.cancel(timer)
    :ok
  end

  # `:global` itself would pause for up to eight seconds between attempts.
  defp locked(key, nodes, work) do
    with :aborted <- :global.trans({{__MODULE__, key}, self()}, work, nodes, 0) do
      Process.sleep(:rand.uniform(100))
      locked(key, nodes, work)
    end
  end

  # Read all replicas: a node that has just joined has no copy yet.
  defp newest(nodes, key), do: nodes |> ask({:copy_of, key}) |> Map.values() |> Enum.max()

  defp ask(nodes, request, timeout \\ 5_000) do
    replies = call_each(nodes, {GenServer, :call, [__MODULE__, request, timeout]}, timeout)
    for {node, {:ok, reply}} <- replies, into: %{}, do: {node, reply}
  end

  # A process for each node: a full link suspends its sender, whatever the call's timeout.
  defp call_each(nodes, {module, function, arguments}, timeout) do
    call = &hd(:erpc.multicall([&1], module, function, arguments, timeout))
    options = [timeout: timeout, on_timeout: :kill_task, max_concurrency: @copies]

    Enum.zip_with(nodes, Enum.to_list(Task.async_stream(nodes, call, options)), fn
      node, {:ok, reply} -> {node, reply}
      node, {:exit, _timeout} -> {node, {:error, {:erpc, :timeout}}}
    end)
  end

  # The process that holds the copies makes no calls, or two of them could deadlock.

  @impl true
  def init(nil) do
    :persistent_term.put(__MODULE__, System.monotonic_time(:millisecond) + @discovery)
    :ok = :net_kernel.monitor_nodes(true)
    for node <- Node.list(), do: spawn(GenServer, :cast, [{__MODULE__, node}, :pass_on])
    {:ok, %{}}
  end

  @impl true
  def handle_call({:copy_of, key}, _from, copies),
    do: {:reply, Map.get(copies, key, {0, nil}), copies}

  # To keep what both sides of a partition wrote, merge the two values here.
  def handle_call({:copy, newer}, _from, copies),
    do: {:reply, :ok, Map.merge(copies, newer, fn _key, a, b -> max(a, b) end)}

  @impl true
  def handle_cast(:pass_on, copies) do
    spawn_monitor(fn -> pass_on(copies) end)
    {:noreply, copies}
  end

  # Since it was passed on, a copy may have changed, or its key may have moved back.
  def handle_cast({:forget, given}, copies) do
    keys = for {key, copy} <- given, copies[key] == copy, node() not in owners(key), do: key
    {:noreply, Map.drop(copies, keys)}
  end

  @impl true
  def handle_info({:DOWN, _ref, :process, _pid, :normal}, copies), do: {:noreply, copies}

  # A node that has just connected may not run this yet.
  def handle_info({:DOWN, _ref, :process, _pid, _reason}, copies) do
    Process.send_after(self(), :again, 1_000)
    {:noreply, copies}
  end

  def handle_info(_nodeup_nodedown_or_again, copies), do: handle_cast(:pass_on, copies)

  # A copy is deleted only after the key's current replicas have it.
  defp pass_on(copies) do
    owned = for {key, copy} <- copies, do: {key, copy, owners(key)}

    give = fn node ->
      its = for {key, copy, owners} <- owned, node in owners, into: %{}, do: {key, copy}
      ask([node], {:copy, its}, 60_000) == %{node => :ok}
    end

    nodes = for {_key, _copy, owners} <- owned, node <- owners -- [node()], uniq: true, do: node
    tasks = Enum.map(nodes, &Task.async(fn -> give.(&1) end))
    if false in Task.await_many(tasks, :infinity), do: exit(:shutdown)

    given = for {key, copy, owners} <- owned, node() not in owners, do: {key, copy}
    GenServer.cast(__MODULE__, {:forget, given})
  end
end
