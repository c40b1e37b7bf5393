/** Code whose edit has a conflict, and code in which one line prevents the edit. */

export const refillTitle = 'Insert the new rows first, then delete the stale ones';

export const tides = `defmodule Tides do
  use GenServer

  def next(port), do: :ets.lookup(:tides, port)

  def init(_) do
    :ets.new(:tides, [:named_table, read_concurrency: true])
    {:ok, nil}
  end

  def handle_info(:renew, state) do
    tides = Forecast.fetch()
    :ets.delete_all_objects(:tides)
    :ets.insert(:tides, tides)
    {:noreply, state}
  end
end
`;

export const tracker = `defmodule Tracker do
  use GenServer

  def init(_) do
    :net_kernel.monitor_nodes(true)
    {:ok, []}
  end

  def handle_info({:nodeup, node}, nodes) do
    Stock.copy_to(node)
    {:noreply, [node | nodes]}
  end

  def handle_info({:nodedown, node}, nodes), do: {:noreply, List.delete(nodes, node)}
end
`;
