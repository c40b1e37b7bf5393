# Fails with: "clock-wall-lease" is false
defmodule Proofs.Lease do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def valid?(name), do: GenServer.call(__MODULE__, {:valid?, name})

  @impl true
  def init(_), do: {:ok, %{expired: grant(-1), fresh: grant(:timer.hours(1))}}

  @impl true
  def handle_call({:valid?, name}, _from, leases), do: {:reply, held?(leases[name]), leases}

  defp grant(ttl), do: %{expiry: System.system_time(:millisecond) + ttl}

  defp held?(lease) do
    now = System.system_time(:millisecond)
    now < lease.expiry
  end
end
