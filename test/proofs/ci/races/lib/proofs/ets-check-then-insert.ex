# Fails with: both calls succeed
defmodule Proofs.Locks do
  use Agent

  def start_link(_), do: Agent.start_link(fn -> :ets.new(:locks, [:named_table, :public]) end)

  def lock(name, owner) do
    if :ets.member(:locks, name) do
      {:error, :taken}
    else
      :ets.insert(:locks, {name, owner})
      :ok
    end
  end
end
