defmodule Proofs.Guarded do
  def elect_leader(leader) do
    if leader_dead?(leader) do
      become_leader()
    end
  end

  defp leader_dead?(leader), do: leader not in [node() | Node.list()]
  defp become_leader, do: :persistent_term.put(:guarded_leader, node())
end
