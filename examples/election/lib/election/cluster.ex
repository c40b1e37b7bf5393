defmodule Election.Cluster do
  @moduledoc "Connects to the configured nodes, and reconnects after a partition."

  use GenServer

  require Logger

  @interval 1_000

  @spec start_link(term()) :: GenServer.on_start()
  def start_link(_opts), do: GenServer.start_link(__MODULE__, nil)

  @impl true
  def init(nil) do
    send(self(), :connect)
    {:ok, Application.fetch_env!(:election, :nodes)}
  end

  @impl true
  def handle_info(:connect, nodes) do
    for peer <- nodes -- [node() | Node.list()], Node.connect(peer) == false do
      Logger.debug("#{peer} is unreachable")
    end

    Process.send_after(self(), :connect, @interval)
    {:noreply, nodes}
  end
end
