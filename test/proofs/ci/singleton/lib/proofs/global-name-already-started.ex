# Fails with: cannot boot on node b … already
defmodule Proofs.Leader do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: {:global, __MODULE__})
  def host, do: GenServer.call({:global, __MODULE__}, :host)

  @impl true
  def init(state), do: {:ok, state}

  @impl true
  def handle_call(:host, _from, state), do: {:reply, node(), state}
end
