defmodule MyApp.Thing do
  @moduledoc """
  Runs the same periodic work independently on every node, with no leader election or cluster.
  """

  use GenServer
  require Logger

  @interval 60_000

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  # Jitter: all nodes start together after a deploy, and should not call the same API at once.
  @impl true
  def init(nil) do
    # A `Task` that crashes in the work must not stop this process.
    Process.flag(:trap_exit, true)
    Process.send_after(self(), :work, :rand.uniform(@interval))
    {:ok, nil}
  end

  @impl true
  def handle_info(:work, nil) do
    work()
    {:noreply, nil}
  catch
    # Repeated crashes while a service is down would stop the application.
    kind, reason ->
      Logger.error(Exception.format(kind, reason, __STACKTRACE__))
      {:noreply, nil}
  after
    Process.send_after(self(), :work, @interval)
  end

  def handle_info(_other, nil), do: {:noreply, nil}

  defp work do
    # Replace this with the work. Give its waits a timeout: the next round waits for this one.
  end
end
