defmodule Shop.Votes do
  @moduledoc "Counts its majority among the visible nodes, so each side of a cut has one."
  use Agent

  def start_link(_), do: Agent.start_link(fn -> nil end, name: __MODULE__)

  def claim do
    {me, nodes} = {node(), [node() | Node.list()]}
    votes = for node <- nodes, do: Agent.get_and_update({__MODULE__, node}, &{&1 || me, &1 || me})
    if Enum.count(votes, &(&1 == me)) * 2 > length(nodes), do: :ok, else: {:error, :taken}
  end

  def leader, do: Enum.min([node() | Node.list()])
  def quorum!, do: Node.list() != [] or raise("no quorum")
  def now, do: System.os_time(:second)
end
