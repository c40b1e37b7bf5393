# Fails with: one of two updates is lost
defmodule Proofs.Queue do
  use Agent

  def start_link(_),
    do: Agent.start_link(fn -> :ets.new(:queue, [:named_table, :public, :ordered_set]) end)

  def pop, do: :global.trans({__MODULE__, :queue}, fn -> pop_front() end)

  defp pop_front do
    front = :ets.first(:queue)
    :ets.delete(:queue, front)
    front
  end
end
