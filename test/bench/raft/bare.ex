defmodule Bench.Bare do
  @moduledoc "The least that `:ra` needs for the state changes of the inventory and `ra-cluster`."

  @behaviour :ra_machine

  @impl true
  def init(%{data: data}), do: data

  @impl true
  def apply(%{index: index} = meta, command, data) do
    {data, reply} = change(command, meta, data)
    {data, reply, if(rem(index, 4_099) == 0, do: [{:release_cursor, index, data}], else: [])}
  end

  defp change({:put, key, value}, _meta, data), do: {Map.put(data, key, value), :ok}
  defp change(command, meta, data), do: Shop.Stock.change(command, meta.system_time, data)

  @spec form(atom, map) :: term
  def form(name, data) do
    servers = for node <- Bench.Nodes.members(), do: {name, node}
    :ra.start_cluster(:default, name, {:module, __MODULE__, %{data: data}}, servers)
  end

  @spec command(atom, term) :: term
  def command(name, command) do
    leader = with :undefined <- :ra_leaderboard.lookup_leader(name), do: {name, node()}
    {:ok, reply, _leader} = :ra.process_command(leader, command, 60_000)
    reply
  end
end
