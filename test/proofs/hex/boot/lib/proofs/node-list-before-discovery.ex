# Fails with: "node-list-before-discovery" does not become true
defmodule Proofs.Seeds do
  use Agent

  def start_link(nodes: nodes), do: Agent.start_link(fn -> nodes end, name: __MODULE__)
  def all, do: Agent.get(__MODULE__, & &1)
end
