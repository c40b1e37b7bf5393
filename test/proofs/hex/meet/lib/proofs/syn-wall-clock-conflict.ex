# Fails with: Proofs.Pool runs twice
defmodule Proofs.SynHandler do
  @behaviour :syn_event_handler

  @impl true
  def resolve_registry_conflict(_scope, _name, {pid1, _, _}, {pid2, _, _}) do
    if node(pid1) < node(pid2), do: pid1, else: pid2
  end
end

defmodule Proofs.Pool do
  use GenServer

  @name {:via, :syn, {:pools, :main}}

  def start, do: GenServer.start(__MODULE__, nil, name: @name)
  def whereis, do: GenServer.whereis(@name)

  @impl true
  def init(state), do: {:ok, state}
end
