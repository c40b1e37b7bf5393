defmodule MyApp.Thing.Keeper do
  @moduledoc """
  Starts the one worker when no node runs it. Horde restarts it after a crash or the loss of its
  node, but not after all nodes were down.
  """

  use GenServer
  require Logger

  @key :singleton
  @interval 5_000

  @spec start_link(term) :: GenServer.on_start()
  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  # The first check waits too: a node that has not joined yet would start a duplicate.
  @impl true
  def init(nil), do: :timer.send_interval(@interval, :check)

  @impl true
  def handle_info(:check, timer) do
    if Horde.Registry.lookup(MyApp.Thing.Registry, @key) == [] do
      case MyApp.Thing.start_child({MyApp.Thing.Worker, @key}) do
        {:error, {:already_started, _pid}} -> :ok
        {:error, reason} -> log(reason)
        _started_or_running -> :ok
      end
    end

    {:noreply, timer}
  end

  def handle_info(_other, timer), do: {:noreply, timer}

  @spec log(term) :: :ok
  defp log(reason) do
    Logger.error("Could not start MyApp.Thing.Worker: #{Exception.format_exit(reason)}")
  end
end
