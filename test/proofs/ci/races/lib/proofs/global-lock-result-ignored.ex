# Fails with: one of two updates is lost
defmodule Proofs.Exports do
  use Agent

  def start_link(_), do: Agent.start_link(fn -> [] end, name: __MODULE__)
  def done, do: Enum.sort(Agent.get(__MODULE__, & &1))

  def run(name) do
    :global.trans({:export, self()}, fn -> export(name) end, [node() | Node.list()], 0)
    :ok
  end

  defp export(name), do: Agent.update(__MODULE__, &[name | &1])
end
