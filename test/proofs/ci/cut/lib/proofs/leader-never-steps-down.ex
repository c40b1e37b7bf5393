# Fails with: "leader-never-steps-down" is true on
defmodule Proofs.Captain do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def leader?, do: GenServer.call(__MODULE__, :leading?)

  @impl true
  def init(_) do
    :net_kernel.monitor_nodes(true)
    {:ok, %{leading?: node() == Application.fetch_env!(:proofs, :first_leader)}}
  end

  @impl true
  def handle_call(:leading?, _from, state), do: {:reply, state.leading?, state}

  @impl true
  def handle_info({:nodedown, _node}, state) do
    if quorum?() and node() == Enum.min([node() | Node.list()]) do
      {:noreply, %{state | leading?: true}}
    else
      {:noreply, state}
    end
  end

  def handle_info(_message, state), do: {:noreply, state}

  defp quorum?,
    do: length(Node.list()) + 1 > div(Application.fetch_env!(:proofs, :cluster_size), 2)
end
