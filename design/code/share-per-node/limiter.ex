defmodule MyApp.Thing do
  @moduledoc """
  A rate limit per client and minute, divided among the nodes. Every node enforces its share
  without coordination, which is accurate behind a load balancer that spreads requests evenly.
  """

  use GenServer

  # The limit for each client, divided by the number of nodes.
  @share 200
  @window 60_000

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "Counts a request: `:ok`, or `{:error, {:retry_after, seconds}}`."
  def check(client) do
    key = {window(), client}
    used = :ets.update_counter(__MODULE__, key, 1, {key, 0})
    left = @window - Integer.mod(System.monotonic_time(:millisecond), @window)
    if used <= @share, do: :ok, else: {:error, {:retry_after, ceil(left / 1000)}}
  end

  # Each node counts its own windows, on the monotonic clock.
  defp window, do: Integer.floor_div(System.monotonic_time(:millisecond), @window)

  @impl true
  def init(nil) do
    :ets.new(__MODULE__, [:named_table, :public, write_concurrency: true])
    {:ok, _timer} = :timer.send_interval(@window, :forget)
    {:ok, nil}
  end

  @impl true
  def handle_info(:forget, nil) do
    :ets.select_delete(__MODULE__, [{{{:"$1", :_}, :_}, [{:<, :"$1", window()}], [true]}])
    {:noreply, nil}
  end

  def handle_info(_other, nil), do: {:noreply, nil}
end
