# Fails with: already_started
defmodule Proofs.Room do
  use Agent

  def start_link(id),
    do: Agent.start_link(fn -> id end, name: {:via, Registry, {Proofs.Registry, id}})

  def find_or_start(id) do
    case Registry.lookup(Proofs.Registry, id) do
      [] ->
        {:ok, pid} = DynamicSupervisor.start_child(Proofs.RoomSupervisor, {__MODULE__, id})
        pid

      [{pid, _value}] ->
        pid
    end
  end
end
