defmodule Proofs.Keeper do
  @moduledoc "Starts each singleton where its name is free, so each side of a cut gets one."
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def started(module), do: for({^module, pid} <- GenServer.call(__MODULE__, :started), do: pid)

  @impl true
  def init(_) do
    :timer.send_interval(500, :tick)
    {:ok, []}
  end

  @impl true
  def handle_call(:started, _from, started), do: {:reply, started, started}

  @impl true
  def handle_info(:tick, started) do
    free = [Proofs.Cart, Proofs.Indexer] -- :global.registered_names()
    new = for module <- free, {:ok, pid} <- [module.start()], do: {module, pid}
    {:noreply, new ++ started}
  end
end
