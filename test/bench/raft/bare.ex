defmodule Bench.Bare do
  @moduledoc "The least that `:ra` needs for the state changes of the inventory and `ra-cluster`."

  @behaviour :ra_machine

  @impl true
  def init(%{data: data, interval: interval}), do: {data, interval}

  @impl true
  def apply(%{index: index} = meta, command, {data, interval}) do
    {data, reply} = change(command, meta, data)
    state = {data, interval}
    {state, reply, if(rem(index, interval) == 0, do: [{:release_cursor, index, state}], else: [])}
  end

  defp change({:put, key, value}, _meta, data), do: {Map.put(data, key, value), :ok}
  defp change(command, meta, data), do: Shop.Stock.change(command, meta.system_time, data)

  @doc "`interval` is the number of commands between snapshots."
  @spec form(atom, map, pos_integer) :: term
  def form(name, data, interval) do
    machine = {:module, __MODULE__, %{data: data, interval: interval}}
    servers = for node <- Bench.Nodes.members(), do: {name, node}
    :ra.start_cluster(:default, name, machine, servers)
  end

  @spec command(atom, term) :: term
  def command(name, command) do
    leader = with :undefined <- :ra_leaderboard.lookup_leader(name), do: {name, node()}
    {:ok, reply, _leader} = :ra.process_command(leader, command, 60_000)
    reply
  end
end
