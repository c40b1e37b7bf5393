# Fails with: "election-without-quorum.timeout" is true on
defmodule Proofs.Follower do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def leader?, do: :persistent_term.get(:follower_role, nil) == :leader

  @impl true
  def init(_) do
    :timer.apply_interval(200, __MODULE__, :beat, [])
    {:ok, nil, 1_000}
  end

  def beat, do: leader?() && :rpc.abcast(Node.list(), __MODULE__, :heartbeat)

  @impl true
  def handle_info(:heartbeat, state), do: {:noreply, state, 1_000}

  def handle_info(:timeout, state) do
    :persistent_term.put(:follower_role, :leader)
    {:noreply, state}
  end
end
