defmodule MyApp.Thing do
  @moduledoc """
  Finds the process that holds the connection of an id, on any node. Callers never start one.

  That process calls `register/1`, and must stop when it gets `:replaced`. Each id is a group, not a
  name: a name would refuse a device that reconnects while its old socket still looks alive.
  """

  @scope :thing

  @doc "Joins the scope. The supervision tree calls it, on every node."
  def setup do
    :ok = :syn.add_node_to_scopes([@scope])
    :ignore
  end

  @doc """
  Calls the process for an id, or returns `{:error, :offline}`. After `{:error, :unknown}`, the
  process may have got the request. If its node is silent and the link is full, the call outlasts
  its timeout, until that node is declared down.
  """
  def call(id, request) do
    if pid = newest(id), do: GenServer.call(pid, request), else: {:error, :offline}
  catch
    :exit, {:noproc, _call} -> {:error, :offline}
    # A timeout, a lost node, or a connection that closes during the call.
    :exit, _reason -> {:error, :unknown}
  end

  @doc "Makes the calling process the one for this id."
  def register(id) do
    # Later than all known registrations, even if this node's clock is behind.
    later = for {_pid, since} <- :syn.members(@scope, group(id)), do: since + 1
    :ok = :syn.join(@scope, group(id), self(), Enum.max([System.os_time(:millisecond) | later]))
    newest(id)
    :ok
  end

  @doc "The newest process of an id, or nil. Older ones are told to stop."
  def newest(id) do
    members = for {pid, since} <- :syn.members(@scope, group(id)), do: {-since, node(pid), pid}
    pids = for {_age, _node, pid} <- Enum.sort(members), do: pid
    # A plain `send` would block on a full link to a lost node. The next lookup sends it again.
    for older <- Enum.drop(pids, 1), do: Process.send(older, :replaced, [:nosuspend])
    List.first(pids)
  end

  # `:syn` uses a name as an ETS pattern, where a map, `:_` or `:"$1"` scans and matches others.
  defp group(atom) when atom == :_ or (atom > :"$" and atom < :%), do: {:"$atom", "#{atom}"}
  defp group(map) when is_map(map), do: {:%{}, group(Enum.sort(Map.to_list(map)))}
  defp group(tuple) when is_tuple(tuple), do: List.to_tuple(group(Tuple.to_list(tuple)))
  defp group([head | tail]), do: [group(head) | group(tail)]
  defp group(other), do: other
end
