# Fails with: one of two updates is lost
defmodule Proofs.Tickets do
  use Agent

  def start_link(_), do: Agent.start_link(fn -> 10 end, name: __MODULE__)
  def left, do: Agent.get(__MODULE__, & &1)

  def sell(quantity) do
    left = Agent.get(__MODULE__, & &1)
    Agent.update(__MODULE__, fn _ -> left - quantity end)
  end
end
