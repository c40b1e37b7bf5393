defmodule Prices do
  @moduledoc "A map in one Raft group, with each of the three queries of `:ra`."

  @behaviour :ra_machine
  @timeout 2_000

  def form do
    nodes = [node() | Node.list()]
    servers = for node <- nodes, do: {:prices, node}
    {:ok, _all, []} = :ra.start_cluster(:default, :prices, {:module, __MODULE__, %{}}, servers)
    # `:ra` saves its list of members after a delay.
    :erpc.multicall(nodes, :dets, :sync, [:ra_directory_reverse])
    :ok
  end

  def put(key, value) do
    with {:ok, :ok, _leader} <- :ra.process_command(server(), {:put, key, value}, @timeout),
         do: :ok
  end

  def consistent_query(key), do: answer(:ra.consistent_query(server(), query(key), @timeout))
  def leader_query(key), do: answer(:ra.leader_query(server(), query(key), @timeout))
  def local_query(key), do: answer(:ra.local_query(server(), query(key), @timeout))

  def read(key, state), do: state[key]

  @impl true
  def init(_config), do: %{}

  @impl true
  def apply(_meta, {:put, key, value}, state), do: {Map.put(state, key, value), :ok}

  defp query(key), do: {__MODULE__, :read, [key]}

  defp answer({:ok, {_position, value}, _leader}), do: {:ok, value}
  defp answer({:ok, value, _leader}), do: {:ok, value}
  defp answer(failure), do: {:error, failure}

  # A node that has replaced a member is a client of the others.
  defp server,
    do: {:prices, if(Process.whereis(:prices), do: node(), else: Enum.random(Node.list()))}
end
