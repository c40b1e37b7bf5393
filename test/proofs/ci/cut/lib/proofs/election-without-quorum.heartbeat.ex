# Fails with: "election-without-quorum.heartbeat" is true on
defmodule Proofs.Watchdog do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def leader?, do: :sys.get_state(__MODULE__).role == :leader

  @impl true
  def init(_) do
    :timer.send_interval(200, :beat)
    :timer.send_interval(200, :watch)
    first? = node() == Application.fetch_env!(:proofs, :first_leader)
    {:ok, %{role: if(first?, do: :leader, else: :follower), last_heartbeat: now()}}
  end

  @impl true
  def handle_info(:beat, state) do
    if state.role == :leader, do: :rpc.abcast([node() | Node.list()], __MODULE__, :heartbeat)
    {:noreply, state}
  end

  def handle_info(:heartbeat, state), do: {:noreply, %{state | last_heartbeat: now()}}

  def handle_info(:watch, state) do
    if now() - state.last_heartbeat > 4_000 do
      {:noreply, %{state | role: :leader}}
    else
      {:noreply, state}
    end
  end

  defp now, do: System.monotonic_time(:millisecond)
end
