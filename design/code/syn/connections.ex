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
  Calls the process for an id, or returns `{:error, :offline}`. If its node is silent and the link
  is full, the call outlasts its timeout, until that node is declared down.
  """
  def call(id, request) do
    if pid = newest(id), do: GenServer.call(pid, request), else: {:error, :offline}
  end

  @doc "Makes the calling process the one for this id."
  def register(id) do
    # Later than all known registrations, even if this node's clock is behind.
    later = for {_pid, since} <- :syn.members(@scope, id), do: since + 1
    :ok = :syn.join(@scope, id, self(), Enum.max([System.os_time(:millisecond) | later]))
    newest(id)
    :ok
  end

  @doc "The newest process of an id, or nil. Older ones are told to stop."
  def newest(id) do
    members = Enum.sort_by(:syn.members(@scope, id), fn {pid, since} -> {-since, node(pid)} end)
    pids = for {pid, _since} <- members, do: pid
    # A plain `send` would block on a full link to a lost node. The next lookup sends it again.
    for older <- Enum.drop(pids, 1), do: Process.send(older, :replaced, [:nosuspend])
    List.first(pids)
  end
end
