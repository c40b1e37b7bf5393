# Fails with: Proofs.Mirror crashes
defmodule Proofs.Mirror do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def synced?, do: GenServer.call(__MODULE__, :copy) != nil

  @impl true
  def init(_) do
    :timer.send_interval(200, :sync)
    {:ok, nil}
  end

  @impl true
  def handle_call(:copy, _from, copy), do: {:reply, copy, copy}

  @impl true
  def handle_info(:sync, copy) do
    case Node.list() do
      [] ->
        {:noreply, copy}

      nodes ->
        node = Enum.random(nodes)
        {:noreply, GenServer.call({Proofs.Stock, node}, :all)}
    end
  end
end

defmodule Proofs.Stock do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @impl true
  def init(_), do: {:ok, %{tea: 5}}

  @impl true
  def handle_call(:all, _from, stock), do: {:reply, stock, stock}
end
