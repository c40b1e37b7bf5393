defmodule Cluster.Supervisor do
  @moduledoc """
  A stand-in for the Hex package, which CI cannot fetch. It has only the `Epmd` strategy, which
  connects to its `hosts` at the start, and again after each `timeout`.
  """

  use GenServer

  @spec start_link([keyword]) :: GenServer.on_start()
  def start_link([topologies, options]), do: GenServer.start_link(__MODULE__, topologies, options)

  @impl true
  def init(topologies) do
    for {_name, topology} <- topologies do
      Cluster.Strategy.Epmd = topology[:strategy]
      connect(topology[:config])
    end

    {:ok, nil}
  end

  @impl true
  def handle_info({:connect, config}, state) do
    connect(config)
    {:noreply, state}
  end

  defp connect(config) do
    Enum.each(config[:hosts] -- [node()], &Node.connect/1)
    if timeout = config[:timeout], do: Process.send_after(self(), {:connect, config}, timeout)
  end
end
