defmodule MyApp.Thing do
  @moduledoc """
  A singleton that is active on one node and on standby on the others, which all run this process.

  In a partition it is active on both sides until they reconnect, so the work must be safe to run
  twice. Then `resolve/3` picks one, and the other kills its work and stands by. Work that crashes
  runs again at the next interval. Killing the work does not stop its OS commands.
  """

  use GenServer
  require Logger

  @interval 60_000

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  defp work do
    # Replace this with the work. It runs in its own process, at most once per interval.
    # Intervals follow the clock, so the first run can come at boot, before the nodes connect.
  end

  @doc "Called by `:global` on one node. It must depend only on its arguments."
  def resolve(name, a, b) do
    [winner, loser] = Enum.sort_by([a, b], &{node(&1), &1})
    # A send can block, and this is the process that serves all global names.
    spawn(fn -> send(loser, {:global_name_conflict, name, winner}) end)
    winner
  end

  @impl true
  def init(nil) do
    Process.flag(:trap_exit, true)
    # By the clock: counted from the start, a long interval would begin again at every deploy.
    Process.send_after(self(), :begin, @interval - rem(System.os_time(:millisecond), @interval))
    {:ok, :standby, {:continue, :stand}}
  end

  # Sync names first, or two nodes that have just connected would both register.
  @impl true
  def handle_continue(:stand, _state) do
    :global.sync()
    {:noreply, stand()}
  end

  @impl true
  def handle_info(:begin, state) do
    {:ok, _timer} = :timer.send_interval(@interval, :work)
    handle_info(:work, state)
  end

  def handle_info(:work, state) do
    state = if state == :active, do: stand(), else: state

    if state == :active and Process.get(:worker) == nil do
      {:ok, worker} = Task.start_link(&work/0)
      Process.put(:worker, worker)
    end

    {:noreply, state}
  end

  def handle_info({:EXIT, pid, _reason}, state) do
    if pid == Process.get(:worker), do: Process.delete(:worker)
    {:noreply, state}
  end

  def handle_info({:global_name_conflict, name, winner}, _active) do
    kill_work()
    Logger.warning("#{inspect(name)} also runs on #{node(winner)}; this one stands by")
    Process.monitor(winner)
    {:noreply, :standby}
  end

  def handle_info({:DOWN, _monitor, :process, _holder, _reason}, _state), do: {:noreply, stand()}
  def handle_info(:stand, _state), do: {:noreply, stand()}
  def handle_info(_other, state), do: {:noreply, state}

  @impl true
  def terminate(_reason, _state), do: kill_work()

  defp kill_work, do: if(worker = Process.get(:worker), do: Process.exit(worker, :kill))

  # The message about a conflict can be lost with its connection.
  defp stand do
    if :global.whereis_name(__MODULE__) == self(), do: :active, else: register()
  end

  defp register do
    kill_work()

    case :global.register_name(__MODULE__, self(), &__MODULE__.resolve/3) do
      :yes -> :active
      :no -> follow(:global.whereis_name(__MODULE__))
    end
  end

  defp follow(:undefined) do
    Process.send_after(self(), :stand, 1_000)
    :standby
  end

  defp follow(holder) do
    Process.monitor(holder)
    :standby
  end
end
