defmodule MyApp.Thing.Worker do
  @moduledoc """
  A process that Horde runs once in the cluster, and on both sides of a partition.
  """

  use GenServer, restart: :transient
  require Logger

  def start_link(key) do
    case GenServer.start_link(__MODULE__, key, name: MyApp.Thing.via(key)) do
      {:error, {:already_started, _pid}} ->
        :ignore

      # Horde repeats a failed restart at once.
      {:error, reason} ->
        Process.sleep(100)
        {:error, reason}

      other ->
        other
    end
  end

  @impl true
  def init(key) do
    # Trap exits, so that a name conflict arrives as a message and work can be finished.
    Process.flag(:trap_exit, true)
    {:ok, _timer} = :timer.send_interval(5_000, {:check_name, key})
    # Load saved state here: Horde restarts the process without its state.
    {:ok, key}
  end

  @impl true
  def handle_call(:state, _from, state), do: {:reply, state, state}
  def handle_call(_other, _from, state), do: {:reply, {:error, :unknown_request}, state}

  # This process lost a name conflict after a partition. Without this clause it would keep running
  # unregistered. `:shutdown` counts as a normal exit, so it is not restarted.
  @impl true
  def handle_info({:EXIT, _registry, {:name_conflict, {key, _value}, _table, winner}}, state) do
    Logger.warning("#{inspect(key)} also runs on #{node(winner)}; this one stops")
    {:stop, :shutdown, state}
  end

  # When a partition heals, Horde can also drop the name of a running process without telling it.
  def handle_info({:check_name, key}, state) do
    {:via, registry, name} = MyApp.Thing.via(key)
    holder = registry.whereis_name(name)
    if holder == :undefined, do: registry.register_name(name, self())
    if holder in [self(), :undefined], do: {:noreply, state}, else: {:stop, :shutdown, state}
  end

  # A finished `Task` or `System.cmd/3` sends an exit signal too.
  def handle_info({:EXIT, _task_or_port, :normal}, state), do: {:noreply, state}
  # The reason is wrapped, because Horde does not restart a process that stops with `:shutdown`.
  def handle_info({:EXIT, _pid, reason}, state), do: {:stop, {:linked_exit, reason}, state}
  def handle_info(_other, state), do: {:noreply, state}
end
