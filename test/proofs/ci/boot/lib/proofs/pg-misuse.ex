# Fails with: "pg-misuse" does not become true … :nolocal
defmodule Proofs.Teller do
  use Agent

  def start_link(_), do: Agent.start_link(fn -> nil end, name: {:global, {:teller, node()}})
  def enlist(node), do: :pg.join(Proofs.Groups, :tellers, :global.whereis_name({:teller, node}))
  def enlisted, do: :pg.get_members(Proofs.Groups, :tellers)
end
