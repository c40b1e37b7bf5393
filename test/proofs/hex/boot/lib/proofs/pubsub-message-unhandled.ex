# Fails with: "pubsub-message-unhandled" does not become true
defmodule Proofs.Shelf do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def items, do: GenServer.call(__MODULE__, :items)
  def add(item), do: GenServer.call(__MODULE__, {:add, item})
  def view(item), do: GenServer.call(__MODULE__, {:view, item})

  @impl true
  def init(_) do
    Phoenix.PubSub.subscribe(Proofs.PubSub, "stock")
    {:ok, []}
  end

  @impl true
  def handle_call(:items, _from, items), do: {:reply, items, items}

  def handle_call({:add, item}, _from, items),
    # netsplit:disable-for-next-line replica-never-repaired -- this proof has no partition
    do: {:reply, Phoenix.PubSub.broadcast(Proofs.PubSub, "stock", {:added, item}), items}

  def handle_call({:view, item}, _from, items),
    do: {:reply, Phoenix.PubSub.broadcast(Proofs.PubSub, "stock", {:viewed, item}), items}

  @impl true
  def handle_info({:added, item}, items), do: {:noreply, items ++ [item]}
end
