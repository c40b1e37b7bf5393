defmodule MyApp.Thing do
  @moduledoc """
  Checks whether a majority of the configured nodes replies, and runs work only if it does.

      MyApp.Thing.run(fn -> elect_leader() end)

  The cluster size comes from configuration, never from `Node.list/0`, which would give each side
  of a partition its own majority. It counts replies, because `Node.list/0` keeps a silent node
  for 45 to 75 seconds. While a node is silent, `status/0` waits half a second, and `run/1` only
  until a majority has replied.

  This is a guard, not consensus: a node can be cut off right after the check.
  """

  use GenServer
  require Logger

  @doc "Starts the process that logs changes of the connected nodes and of the quorum."
  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "How many nodes reply (including this one), how many must, and whether that is reached."
  def status, do: check(:all)

  defp check(wait_for) do
    nodes = Application.fetch_env!(:my_app, :cluster_nodes)
    connected = Enum.filter([node() | Node.list()], &(&1 in nodes))
    needed = div(length(nodes), 2) + 1
    seen = Enum.take(replying(connected), if(wait_for == :all, do: length(nodes), else: needed))
    visible = length(seen)
    %{visible: visible, needed: needed, missing: nodes -- seen, quorum?: visible >= needed}
  end

  # A send on a full link blocks, whatever the call's timeout. So each node gets a task.
  defp replying(nodes) do
    ask = &:erpc.multicall([&1], :erlang, :node, [], 500)
    options = [timeout: 500, on_timeout: :kill_task, max_concurrency: length(nodes) + 1]

    Stream.flat_map(Task.async_stream(nodes, ask, [ordered: false] ++ options), fn
      {:ok, [{:ok, node}]} -> [node]
      _no_reply -> []
    end)
  end

  @doc "Returns `{:ok, result}`, or `{:error, {:no_quorum, status}}` without running the function."
  def run(function) when is_function(function, 0) do
    case check(:majority) do
      %{quorum?: true} -> {:ok, function.()}
      status -> {:error, {:no_quorum, status}}
    end
  end

  @impl true
  def init(nil) do
    # With options the messages have three elements, without any they would have two.
    :ok = :net_kernel.monitor_nodes(true, [:nodedown_reason, node_type: :visible])
    {:ok, status()}
  end

  # Nothing here reconnects nodes; libcluster does, with a strategy that polls.
  @impl true
  def handle_info({:nodeup, node, _info}, before) do
    Logger.info("node #{node} is connected")
    {:noreply, compare(before, status())}
  end

  def handle_info({:nodedown, node, info}, before) do
    Logger.warning("node #{node} is gone: #{inspect(Keyword.get(info, :nodedown_reason))}")
    {:noreply, compare(before, status())}
  end

  def handle_info(_other, before), do: {:noreply, before}

  defp compare(%{quorum?: same}, %{quorum?: same} = now), do: now

  defp compare(_before, %{quorum?: true} = now) do
    Logger.info("quorum regained")
    now
  end

  defp compare(_before, now) do
    Logger.error("quorum lost: #{now.visible} nodes, and #{now.needed} are needed")
    now
  end
end
