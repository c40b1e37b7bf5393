# Fails with: "election-without-quorum.global" is true on
defmodule Proofs.Named do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def leader?, do: GenServer.call(__MODULE__, :leader?)

  @impl true
  def init(_) do
    :timer.send_interval(500, :elect)
    {:ok, %{leader?: false}}
  end

  @impl true
  def handle_call(:leader?, _from, state), do: {:reply, state.leader?, state}

  @impl true
  def handle_info(:elect, state) do
    case :global.register_name(:leader, self(), &:global.random_notify_name/3) do
      :yes -> {:noreply, %{state | leader?: true}}
      :no -> {:noreply, state}
    end
  end

  def handle_info({:global_name_conflict, :leader}, state),
    do: {:noreply, %{state | leader?: false}}
end
