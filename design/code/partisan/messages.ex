defmodule MyApp.Thing do
  @moduledoc """
  Broadcasts over Partisan with Plumtree: nodes relay each message, so it also reaches those that
  are not direct peers.

      MyApp.Thing.send_all(MyApp.Listener, {:price_changed, "sku-1"})

  Messages can arrive out of order, and a node that is cut off or changing its links can miss some.
  Each node keeps them for a minute, to drop duplicates and to serve peers that ask for one.

  `send/2`, `Node.list/0` and `Phoenix.PubSub` still use distributed Erlang.
  """

  use GenServer
  @behaviour :partisan_plumtree_broadcast_handler

  @keep 60_000

  @spec start_link(term) :: GenServer.on_start()
  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "Broadcasts to the processes named `name`, also on this node. Other nodes can miss it."
  @spec send_all(atom, term) :: :ok
  def send_all(name, message) when is_atom(name) do
    id = :crypto.strong_rand_bytes(16)
    true = merge(id, {name, message})
    :partisan.broadcast({id, {name, message}}, __MODULE__)
  end

  @impl :partisan_plumtree_broadcast_handler
  def broadcast_data({id, payload}), do: {id, payload}

  # Partisan starts before this process and stops after it, so the table can be missing.
  @impl :partisan_plumtree_broadcast_handler
  def merge(id, {name, message} = payload) do
    new? = :ets.insert_new(__MODULE__, {id, payload, now()})
    if pid = new? && Process.whereis(name), do: send(pid, message)
    new?
  rescue
    ArgumentError -> false
  end

  # In Plumtree's terms, a message is stale when this node has it already.
  @impl :partisan_plumtree_broadcast_handler
  def is_stale(id), do: graft(id) != :stale

  @impl :partisan_plumtree_broadcast_handler
  def graft(id) do
    {:ok, :ets.lookup_element(__MODULE__, id, 2)}
  rescue
    ArgumentError -> :stale
  end

  @impl :partisan_plumtree_broadcast_handler
  def exchange(_peer), do: :ignore

  @impl GenServer
  def init(nil) do
    # At the debug level, Partisan logs every message with its content.
    level = if Logger.level() in [:all, :debug], do: :info, else: Logger.level()
    Logger.put_application_level(:partisan, level)
    :ets.new(__MODULE__, [:named_table, :public, write_concurrency: true])
    :timer.send_interval(div(@keep, 10), :expire)
    {:ok, nil}
  end

  @impl GenServer
  def handle_info(:expire, nil) do
    :ets.select_delete(__MODULE__, [{{:_, :_, :"$1"}, [{:<, :"$1", now() - @keep}], [true]}])
    drop_announcements()
    {:noreply, nil}
  end

  def handle_info(_other, nil), do: {:noreply, nil}

  # Partisan 5.0.3 keeps announcing messages to a peer behind a one-way link, without a limit.
  defp drop_announcements do
    for {peer, {id, __MODULE__, _round, _root}} <- :ets.tab2list(:partisan_plumtree_broadcast),
        not is_stale(id),
        do: :ets.delete(:partisan_plumtree_broadcast, peer)
  rescue
    ArgumentError -> []
  end

  defp now, do: System.monotonic_time(:millisecond)
end
