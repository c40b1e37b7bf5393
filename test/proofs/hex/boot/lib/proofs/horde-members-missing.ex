# Fails with: "horde-members-missing" does not become true
defmodule Proofs.Names do
  use Supervisor

  def start_link(_), do: Supervisor.start_link(__MODULE__, nil)
  def start(id), do: Agent.start(fn -> id end, name: {:via, Horde.Registry, {Proofs.Registry, id}})
  def lookup(id), do: Horde.Registry.lookup(Proofs.Registry, id)

  @impl true
  def init(_) do
    children = [{Horde.Registry, name: Proofs.Registry, keys: :unique}]
    Supervisor.init(children, strategy: :one_for_one)
  end
end
