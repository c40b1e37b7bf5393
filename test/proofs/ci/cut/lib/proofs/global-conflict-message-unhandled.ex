# Fails with: Proofs.Indexer runs twice
defmodule Proofs.Indexer do
  use GenServer

  def start, do: GenServer.start(__MODULE__, nil)

  @impl true
  def init(state) do
    case :global.register_name(__MODULE__, self(), &:global.random_notify_name/3) do
      :yes -> {:ok, state}
      :no -> :ignore
    end
  end

  @impl true
  def handle_info(_message, state), do: {:noreply, state}
end
