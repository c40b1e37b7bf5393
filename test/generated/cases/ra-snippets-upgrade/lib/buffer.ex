defmodule Shop.Buffer do
  @moduledoc "Holds keys, and writes them when its node stops."

  use GenServer, shutdown: 30_000

  @spec start_link(term) :: GenServer.on_start()
  def start_link(_options), do: GenServer.start_link(__MODULE__, [], name: __MODULE__)

  @impl true
  def init(keys) do
    Process.flag(:trap_exit, true)
    {:ok, keys}
  end

  @impl true
  def handle_call({:hold, keys}, _from, _keys), do: {:reply, :ok, keys}

  @impl true
  def terminate(_reason, keys), do: Enum.each(keys, &Shop.Raft.command(&1, {:put, &1, true}))
end
