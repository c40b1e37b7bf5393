# Fails with: one of two updates is lost
defmodule Proofs.Stock do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, %{tea: 5}, name: __MODULE__)
  def left(sku), do: GenServer.call(__MODULE__, {:get, sku})

  def take(sku, quantity) do
    left = GenServer.call(__MODULE__, {:get, sku})
    GenServer.call(__MODULE__, {:set, sku, left - quantity})
  end

  @impl true
  def init(stock), do: {:ok, stock}

  @impl true
  def handle_call({:get, sku}, _from, stock), do: {:reply, Map.get(stock, sku, 0), stock}
  def handle_call({:set, sku, n}, _from, stock), do: {:reply, :ok, Map.put(stock, sku, n)}
end
