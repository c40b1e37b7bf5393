defmodule Ledger.Standby do
  @moduledoc "Takes over the export to the auditors when the primary node is gone."
  use GenServer

  def start_link(primary), do: GenServer.start_link(__MODULE__, primary, name: __MODULE__)

  @impl true
  def init(primary) do
    :timer.send_interval(1_000, :watch)
    {:ok, %{primary: primary}}
  end

  @impl true
  def handle_info(:watch, state) do
    if state.primary not in [node() | Node.list()] and majority?() do
      {:noreply, %{state | primary: node()}}
    else
      {:noreply, state}
    end
  end

  defp majority? do
    length(Node.list()) + 1 > div(length(Application.fetch_env!(:ledger, :members)), 2)
  end
end
