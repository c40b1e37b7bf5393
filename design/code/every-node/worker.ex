defmodule MyApp.Thing do
  @moduledoc """
  Runs the same periodic work independently on every node, with no leader election or cluster.
  """

  use GenServer

  @interval 60_000

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  # Jitter: all nodes start together after a deploy, and should not call the same API at once.
  @impl true
  def init(nil) do
    # Work that keeps crashing, as while a service is down, must not stop the application.
    Process.flag(:trap_exit, true)
    Process.send_after(self(), :work, :rand.uniform(@interval))
    {:ok, nil}
  end

  # Each round has its own process, so a failed one leaves no tasks behind. Its ETS tables and
  # sockets end with it: create lasting ones in `init/1`, and make the tables `:public`.
  @impl true
  def handle_info(:work, nil) do
    {:ok, pid} = Task.start_link(&work/0)

    receive do
      {:EXIT, ^pid, _reason} -> Process.send_after(self(), :work, @interval)
    end

    {:noreply, nil}
  end

  def handle_info(_other, nil), do: {:noreply, nil}

  defp work do
    # Replace this with the work. Give its waits a timeout: the next round waits for this one.
  end
end
