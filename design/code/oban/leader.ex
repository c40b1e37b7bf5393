defmodule MyApp.Thing do
  @moduledoc """
  Runs on every node, and does the work only on the one that Oban has elected.

  Nodes with `peer: false` or `plugins: false` never lead. The work is killed once this node learns
  that it no longer leads. A paused or cut-off leader can learn that after the next one has
  started: guard its writes with a version or a unique index.
  Before Oban 2.23.1, such a leader can stay a second one until it restarts.

  Give every node a unique name: nodes that share one all lead. An OS command that the work started
  is not killed.
  """

  use GenServer

  @interval 60_000

  @doc "Calls `work` about once a minute while this node leads. Keep each call short."
  @spec start_link((() -> term)) :: GenServer.on_start()
  def start_link(work) when is_function(work, 0),
    do: GenServer.start_link(__MODULE__, work, name: __MODULE__)

  @doc "Whether this node does the work now."
  @spec leader?() :: boolean
  def leader?, do: Oban.Peer.leader?()

  @impl true
  def init(work) do
    # Work that keeps crashing, as while a service is down, must not stop the application.
    Process.flag(:trap_exit, true)
    Process.send_after(self(), :work, @interval)
    {:ok, work}
  end

  @impl true
  def handle_info(:work, work) do
    if leader?(), do: run(work)
    Process.send_after(self(), :work, @interval)
    {:noreply, work}
  end

  def handle_info(_other, work), do: {:noreply, work}

  defp run(work) do
    {:ok, pid} = Task.start_link(work)

    try do
      watch(pid)
    after
      Process.exit(pid, :kill)
    end
  end

  defp watch(pid) do
    receive do
      {:EXIT, ^pid, _reason} -> :ok
      {:EXIT, _supervisor, :shutdown} -> exit(:shutdown)
    after
      1_000 -> if leader?(), do: watch(pid)
    end
  end
end
