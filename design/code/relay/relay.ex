defmodule MyApp.Thing do
  @moduledoc """
  Broadcasts to subscribers in all regions, and sends each message once to each remote region.

  The sender sends a message to one node in each region, which relays it to the other nodes there.
  Subscribe with `Phoenix.PubSub.subscribe(MyApp.PubSub, topic)`, as usual.
  """

  use GenServer
  alias MyApp.Thing.Outbox

  @scope __MODULE__.Scope

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "`:ok` means queued, not delivered. A node that stops drops its queue."
  def broadcast(topic, message) when is_binary(topic),
    do: GenServer.call(__MODULE__, {:broadcast, topic, message})

  @impl true
  def init(nil) do
    with {:error, {:already_started, _pid}} <- :pg.start_link(@scope), do: :ok
    :ok = :pg.join(@scope, Application.fetch_env!(:my_app, :region), self())
    :ok = :net_kernel.monitor_nodes(true)
    {:ok, Outbox.new()}
  end

  @impl true
  def handle_call({:broadcast, topic, message}, _from, outbox) do
    outbox =
      for region <- :pg.which_groups(@scope), relay = relay(region, topic), reduce: outbox do
        outbox -> post(outbox, relay, &GenServer.cast(&1, {:relay, region, topic, message}))
      end

    {:reply, :ok, outbox}
  end

  @impl true
  def handle_cast({:relay, region, topic, message}, outbox) do
    deliver = &send(&1, {:deliver, topic, message})
    {:noreply, Enum.reduce(:pg.get_members(@scope, region), outbox, &post(&2, &1, deliver))}
  end

  @impl true
  def handle_info({:deliver, topic, message}, outbox) do
    Phoenix.PubSub.local_broadcast(MyApp.PubSub, topic, message)
    {:noreply, outbox}
  end

  def handle_info({:nodedown, node}, outbox), do: {:noreply, Outbox.close(outbox, node)}
  def handle_info(_other, outbox), do: {:noreply, outbox}

  # In another region the topic chooses the node, so that its messages keep their order.
  defp relay(region, topic) do
    relays = Enum.sort(:pg.get_members(@scope, region))
    index = :erlang.phash2(topic, max(length(relays), 1))
    if self() in relays, do: self(), else: Enum.at(relays, index)
  end

  defp post(outbox, pid, deliver) when pid == self() do
    deliver.(pid)
    outbox
  end

  defp post(outbox, pid, deliver),
    do: Outbox.post(outbox, [node(pid)], fn _node -> deliver.(pid) end)
end
