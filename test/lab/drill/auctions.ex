defmodule Lots do
  def server(module, key) do
    case DynamicSupervisor.start_child(Lots.Supervisor, {module, key}) do
      {:ok, pid} -> pid
      {:error, {:already_started, pid}} -> pid
    end
  end
end

# Keeps its bids only in memory. It also has a timer and a random field.
defmodule Auction do
  use GenServer
  def start_link(lot), do: GenServer.start_link(__MODULE__, lot, name: {:global, {:auction, lot}})
  def open(lot), do: DynamicSupervisor.start_child(Lots.Supervisor, {__MODULE__, lot})
  def bid(lot, cents) when is_integer(cents), do: GenServer.call({:global, {:auction, lot}}, {:bid, cents})
  def bids(lot), do: GenServer.call({:global, {:auction, lot}}, :bids)
  def appraise(lot), do: GenServer.call({:global, {:auction, lot}}, :unknown)

  def init(_lot) do
    :timer.send_interval(50, :tick)
    {:ok, %{bids: [], ticks: 0, api_key: "sesame", nonce: :rand.uniform(1_000_000)}}
  end

  def handle_call({:bid, cents}, _, state), do: {:reply, :ok, %{state | bids: [cents | state.bids], nonce: :rand.uniform(1_000_000)}}
  def handle_call(:bids, _, state), do: {:reply, state.bids, state}
  def handle_info(:tick, state), do: {:noreply, %{state | ticks: state.ticks + 1}}
end

# Has no read, and starts on demand.
defmodule Tickets do
  use GenServer
  def start_link(queue), do: GenServer.start_link(__MODULE__, 0, name: {:global, {:tickets, queue}})
  def draw(queue), do: GenServer.call(Lots.server(__MODULE__, queue), :draw)
  def init(last), do: {:ok, last}
  def handle_call(:draw, _, last), do: {:reply, last + 1, last + 1}
end

# One of its functions looks the server up only once.
defmodule Receipts do
  use GenServer
  def start_link(key), do: GenServer.start_link(__MODULE__, nil, name: {:global, {:receipts, key}})
  def preview(shop), do: GenServer.call(Lots.server(__MODULE__, shop), :footer)

  def footer(shop) do
    pid = :persistent_term.get({__MODULE__, shop}, nil) || Lots.server(__MODULE__, shop)
    :persistent_term.put({__MODULE__, shop}, pid)
    GenServer.call(pid, :footer)
  end

  def init(nil), do: {:ok, nil}
  def handle_call(:footer, _, nil), do: {:reply, "Thanks", nil}
end
