# Fails with: "rpc-infinite-timeout" does not become true … heals
defmodule Proofs.Poller do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "The distinct outcomes of its calls."
  def outcomes, do: GenServer.call(__MODULE__, :outcomes)

  @impl true
  def init(_) do
    send(self(), :poll)
    {:ok, MapSet.new()}
  end

  @impl true
  def handle_call(:outcomes, _from, outcomes), do: {:reply, outcomes, outcomes}

  @impl true
  def handle_info(:poll, outcomes) do
    Process.send_after(self(), :poll, 100)
    {:noreply, MapSet.put(outcomes, poll(List.first(Node.list(), node())))}
  end

  defp poll(node) do
    case :rpc.call(node, :erlang, :system_info, [:process_count]) do
      {:badrpc, reason} -> reason
      _count -> :answered
    end
  end
end
