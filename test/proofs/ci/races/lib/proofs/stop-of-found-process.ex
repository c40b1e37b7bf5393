# Fails with: no process
defmodule Proofs.Session do
  use Agent

  def start_link(_), do: Agent.start_link(fn -> %{} end, name: __MODULE__)
  def whereis(user), do: Agent.get(__MODULE__, & &1[user])

  def connect(user) do
    old = Proofs.Session.whereis(user)
    if old, do: GenServer.stop(old)
    open(user)
  end

  defp open(user) do
    {:ok, pid} = Agent.start(fn -> user end)
    Agent.update(__MODULE__, &Map.put(&1, user, pid))
    {:ok, pid}
  end
end
