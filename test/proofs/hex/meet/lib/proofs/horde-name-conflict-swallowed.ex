# Fails with: Proofs.Room runs twice
defmodule Proofs.Room do
  use GenServer

  @name {:via, Horde.Registry, {Proofs.Registry, :lobby}}

  def start, do: GenServer.start(__MODULE__, nil, name: @name)
  def whereis, do: GenServer.whereis(@name)

  @impl true
  def init(state) do
    Process.flag(:trap_exit, true)
    {:ok, state}
  end

  @impl true
  def handle_info(_message, state), do: {:noreply, state}
end
