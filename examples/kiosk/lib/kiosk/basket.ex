defmodule Kiosk.Basket do
  use GenServer

  def start_link(table), do: GenServer.start_link(__MODULE__, [], name: via(table))

  def add(table, item) do
    DynamicSupervisor.start_child(Kiosk.BasketSupervisor, {__MODULE__, table})
    GenServer.call(via(table), {:add, item})
  end

  defp via(table), do: {:via, Registry, {Kiosk.Baskets, table}}

  @impl true
  def init(items), do: {:ok, items}

  @impl true
  def handle_call({:add, item}, _from, items), do: {:reply, length(items) + 1, [item | items]}
end
