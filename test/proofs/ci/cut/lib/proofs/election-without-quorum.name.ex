# Fails with: "election-without-quorum.name" is true on
defmodule Proofs.Promoter do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def leader?, do: GenServer.call(__MODULE__, :leader) == node()

  @impl true
  def init(_) do
    :timer.send_interval(500, :tick)
    {:ok, %{leader: Application.fetch_env!(:proofs, :first_leader)}}
  end

  @impl true
  def handle_call(:leader, _from, state), do: {:reply, state.leader, state}

  @impl true
  def handle_info(:tick, state) do
    if state.leader in [node() | Node.list()] do
      {:noreply, state}
    else
      {:noreply, promote_self(state)}
    end
  end

  # Two nodes that announce at the same moment must not both give way.
  def handle_info({:new_leader, other}, %{leader: own} = state) when own == node() and own < other,
    do: {:noreply, state}

  def handle_info({:new_leader, leader}, state), do: {:noreply, %{state | leader: leader}}

  defp promote_self(state) do
    :rpc.abcast(Node.list(), __MODULE__, {:new_leader, node()})
    %{state | leader: node()}
  end
end
