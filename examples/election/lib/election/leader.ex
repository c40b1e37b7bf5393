defmodule Election.Leader do
  @moduledoc """
  Tracks the leader, and takes over when it is gone.

  The leader announces itself on every tick. If two leaders meet, the lower name wins.
  """

  use GenServer

  require Logger

  @interval 500

  @spec start_link(term()) :: GenServer.on_start()
  def start_link(_opts), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @spec current() :: node() | nil
  def current, do: GenServer.call(__MODULE__, :current)

  @impl true
  def init(nil) do
    :ok = :net_kernel.monitor_nodes(true)
    # A node that starts listens for a leader first.
    Process.send_after(self(), :tick, 3 * @interval)
    {:ok, %{leader: nil}}
  end

  @impl true
  def handle_call(:current, _from, state), do: {:reply, state.leader, state}

  @impl true
  def handle_cast({:leader, other}, state) do
    if state.leader == node() and node() < other do
      {:noreply, state}
    else
      {:noreply, %{state | leader: other}}
    end
  end

  @impl true
  def handle_info(:tick, state) do
    Process.send_after(self(), :tick, @interval)
    {:noreply, state |> elect_leader() |> announce()}
  end

  def handle_info({:nodeup, _node}, state), do: {:noreply, announce(state)}

  def handle_info({:nodedown, node}, state) do
    Logger.warning("lost the connection to #{node}")
    {:noreply, state}
  end

  defp elect_leader(state) do
    if leader_dead?(state) do
      become_leader(state)
    else
      state
    end
  end

  defp leader_dead?(state), do: state.leader not in [node() | Node.list()]

  defp become_leader(state) do
    Logger.info("#{node()} is now the leader")
    %{state | leader: node()}
  end

  defp announce(state) do
    if state.leader == node(), do: GenServer.abcast(Node.list(), __MODULE__, {:leader, node()})
    state
  end
end
