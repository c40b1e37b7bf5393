defmodule MyApp.ClusterKeeper do
  @moduledoc """
  Runs node discovery, given as `child:`, and restarts it after a pause when it fails.

      {MyApp.ClusterKeeper, child: {Cluster.Supervisor, [topologies]}}

  Under a plain supervisor, a strategy that keeps crashing, as in a database outage, stops the
  application. Here the nodes stay up and connected, and discovery resumes after the outage.
  """

  use GenServer
  require Logger

  @pause 5_000

  @spec start_link(child: {module, term}) :: GenServer.on_start()
  def start_link(child: child),
    do: GenServer.start_link(__MODULE__, Supervisor.child_spec(child, []).start)

  @impl true
  def init(start) do
    Process.flag(:trap_exit, true)

    # The first attempt is synchronous, so that later children see the nodes that it connects.
    with pid when pid != :ignore <- launch(start) do
      Process.send_after(self(), :check, @pause)
      {:ok, {start, pid}}
    end
  end

  @impl true
  def handle_info(:check, {start, pid}) do
    if is_pid(pid) and match?({:supervisor, _, _}, :proc_lib.initial_call(pid)),
      do: restart_idle(pid)

    pid = pid || launch(start)
    Process.send_after(self(), :check, @pause)
    {:noreply, {start, pid}}
  end

  def handle_info({:EXIT, pid, reason}, {start, pid}), do: {:noreply, {start, failed(reason)}}

  def handle_info(_other, state), do: {:noreply, state}

  defp launch({module, function, arguments}) do
    case apply(module, function, arguments) do
      {:ok, pid} -> pid
      {:error, reason} -> failed(reason)
      :ignore -> :ignore
    end
  end

  defp failed(reason) do
    Logger.error("Node discovery failed, and will be retried: #{Exception.format_exit(reason)}")
    nil
  end

  # If the Postgres strategy survives a failed connection, it never tries again.
  defp restart_idle(supervisor) do
    for {_id, pid, _type, [LibclusterPostgres.Strategy]} <- Supervisor.which_children(supervisor),
        match?(%{meta: %{conn: nil}}, :sys.get_state(pid)),
        do: Process.exit(pid, :kill)
  catch
    :exit, _busy_or_gone -> []
  end
end
