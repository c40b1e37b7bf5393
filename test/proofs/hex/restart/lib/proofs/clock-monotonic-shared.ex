# Fails with: "clock-monotonic-shared" does not become true
defmodule Proofs.Pulse do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "How long ago the last beat of a peer was sent, in milliseconds."
  def age, do: GenServer.call(__MODULE__, :age)

  @impl true
  def init(_) do
    :timer.send_interval(200, :beat)
    {:ok, 0}
  end

  @impl true
  def handle_call(:age, _from, age), do: {:reply, age, age}

  @impl true
  def handle_info(:beat, age) do
    GenServer.abcast(Node.list(), __MODULE__, {:beat, System.monotonic_time(:millisecond)})
    {:noreply, age}
  end

  @impl true
  def handle_cast({:beat, sent_at}, _age),
    do: {:noreply, System.monotonic_time(:millisecond) - sent_at}
end
