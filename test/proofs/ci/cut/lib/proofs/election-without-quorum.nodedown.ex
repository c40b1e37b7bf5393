# Fails with: "election-without-quorum.nodedown" is true on
defmodule Proofs.Standby do
  use GenServer

  def start_link(leader), do: GenServer.start_link(__MODULE__, leader, name: __MODULE__)
  def leader?, do: :sys.get_state(__MODULE__).leader == node()

  @impl true
  def init(leader) do
    :ok = :net_kernel.monitor_nodes(true)
    {:ok, %{leader: leader}}
  end

  @impl true
  def handle_info({:nodedown, down}, state) do
    if down == state.leader do
      {:noreply, %{state | leader: node()}}
    else
      {:noreply, state}
    end
  end

  def handle_info(_message, state), do: {:noreply, state}
end
