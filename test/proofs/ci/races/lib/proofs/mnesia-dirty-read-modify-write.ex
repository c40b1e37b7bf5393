# Fails with: one of two updates is lost
defmodule Proofs.Accounts do
  use Agent

  def start_link(_),
    do: Agent.start_link(fn -> :mnesia.create_table(:accounts, attributes: [:id, :cents]) end)

  def deposit(id, amount) do
    [{:accounts, ^id, cents}] = :mnesia.dirty_read(:accounts, id)
    :mnesia.dirty_write({:accounts, id, cents + amount})
  end
end
