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
    with :undefined <- :global.whereis_name(:leader),
         :yes <- :global.register_name(:leader, self(), &__MODULE__.resolve/3) do
      {:noreply, %{state | leader?: true}}
    else
      _taken -> {:noreply, state}
    end
  end

  def handle_info({:global_name_conflict, :leader}, state),
    do: {:noreply, %{state | leader?: false}}

  # After a heal, both holders reach every node until `:global` has merged its names.
  # That can take seconds on a busy cluster, and this resolver makes sure that it does.
  def resolve(name, one, other) do
    Process.sleep(2_000)
    :global.random_notify_name(name, one, other)
  end
end
