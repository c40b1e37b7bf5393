# Fails with: "clock-wall-elapsed-state" is false
defmodule Proofs.Heartbeat do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def beat, do: GenServer.call(__MODULE__, :beat)

  @impl true
  def init(_), do: {:ok, %{last_seen: System.system_time(:second)}}

  @impl true
  def handle_call(:beat, _from, state) do
    status = if System.system_time(:second) - state.last_seen > 60, do: :timed_out, else: :alive
    {:reply, status, %{state | last_seen: System.system_time(:second)}}
  end
end
