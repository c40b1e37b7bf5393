# A list on every node. `merge` says what a node does with the list of a peer that connects.
defmodule Orders do
  use GenServer

  def start_link(merge), do: GenServer.start_link(__MODULE__, merge, name: __MODULE__)
  def all, do: GenServer.call(__MODULE__, :all)

  def add(order) do # adds an order
    {replies, _} = GenServer.multi_call([node() | Node.list()], __MODULE__, {:add, order}, 1_000)
    if length(replies) > 1 or GenServer.call(__MODULE__, :merge) != :union, do: :ok, else: :error
  end

  def init(merge) do
    :net_kernel.monitor_nodes(true)
    GenServer.abcast(Node.list(), __MODULE__, {:hello, node()})
    {:ok, {merge, []}}
  end

  def handle_call(:all, _, {_, orders} = state), do: {:reply, Enum.sort(orders), state}
  def handle_call(:merge, _, {merge, _} = state), do: {:reply, merge, state}

  def handle_call({:add, order}, _, {merge, orders}) do
    # A peer that this node has just met may not have been asked.
    if merge == :union, do: GenServer.abcast(Node.list(), __MODULE__, {:orders, node(), [order]})
    {:reply, :ok, {merge, if(merge == :union, do: Enum.uniq([order | orders]), else: [order | orders])}}
  end

  def handle_cast({:hello, peer}, state), do: handle_info({:nodeup, peer}, state)

  def handle_cast({:orders, _, theirs}, {:union, ours}) do
    new = theirs -- ours
    if new != [], do: GenServer.abcast(Node.list(), __MODULE__, {:orders, node(), new})
    {:noreply, {:union, new ++ ours}}
  end

  def handle_cast({:orders, peer, theirs}, {:first_node_wins, ours}),
    do: {:noreply, {:first_node_wins, if(peer < node(), do: theirs, else: ours)}}

  def handle_cast({:orders, _, theirs}, {:append, ours}), do: {:noreply, {:append, theirs ++ ours}}

  def handle_info({:nodeup, peer}, {_, orders} = state) do
    GenServer.cast({__MODULE__, peer}, {:orders, node(), orders})
    {:noreply, state}
  end

  def handle_info(_, state), do: {:noreply, state}
end

defmodule Flags do
  def put(flag), do: :persistent_term.put(__MODULE__, flag)
  def put_everywhere(flag), do: :erpc.multicall([node() | Node.list()], __MODULE__, :put, [flag])
  def get, do: :persistent_term.get(__MODULE__, nil) # reads the flag
end

defmodule Tables do
  use GenServer

  def start_link(mode), do: GenServer.start_link(__MODULE__, mode)

  def init(mode) do
    if mode == :rejoin, do: Process.send_after(self(), :compare, 500)
    {:ok, one_at_a_time(fn -> join(Node.list()) end)}
  end

  def handle_info(:compare, state) do
    if first_apart(), do: one_at_a_time(fn -> rejoin(first_apart()) end)
    Process.send_after(self(), :compare, 500)
    {:noreply, state}
  end

  # A join can hang for ever if a peer stops Mnesia meanwhile.
  defp one_at_a_time(change) do
    with :aborted <- :global.trans({__MODULE__, self()}, change, [node() | Node.list()], 0) do
      Process.sleep(:rand.uniform(200))
      one_at_a_time(change)
    end
  end

  defp first_apart do
    first = Enum.min([node() | Enum.filter(Node.list(), &runs_mnesia?/1)])
    if first not in :mnesia.system_info(:running_db_nodes), do: first
  end

  defp rejoin(nil), do: :ok

  defp rejoin(first) do
    :stopped = :mnesia.stop()
    Process.sleep(1_000)
    join([first])
  end

  defp runs_mnesia?(node), do: :rpc.call(node, :mnesia, :system_info, [:is_running], 500) == :yes

  defp join(nodes) do
    :ok = :mnesia.start()
    :mnesia.change_config(:extra_db_nodes, nodes)
  end
end
