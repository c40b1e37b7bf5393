# Fails with: :unknown_port
defmodule Proofs.Tides do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def renew(tides), do: GenServer.call(__MODULE__, {:renew, tides})

  def next(port) do
    case :ets.lookup(:tides, port) do
      [{_, tide}] -> {:ok, tide}
      [] -> {:error, :unknown_port}
    end
  end

  @impl true
  def init(_), do: {:ok, :ets.new(:tides, [:named_table, read_concurrency: true])}

  @impl true
  def handle_call({:renew, tides}, _from, state) do
    :ets.delete_all_objects(:tides)
    :ets.insert(:tides, tides)
    {:reply, :ok, state}
  end
end
