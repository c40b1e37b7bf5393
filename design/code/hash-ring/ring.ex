defmodule MyApp.Thing.Ring do
  @moduledoc """
  The nodes that are ready to run processes. Start it after their registry and supervisor: a node
  that is booting, shutting down or only a console then owns nothing. Needs Erlang/OTP 25.1.
  """

  use GenServer

  @scope __MODULE__.Scope

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "The owner of an id, or nil. Adding or removing a node moves only its share of the ids."
  def owner(id) do
    nodes = for pid <- :pg.get_members(@scope, :ready), do: node(pid)
    Enum.max_by(nodes, &{:erlang.phash2({id, &1}), &1}, fn -> nil end)
  end

  @doc "Like `:erpc.call/5`, whose own timeout does not wake a caller that a full link suspends."
  @spec call(node, module, atom, list, timeout) :: term
  def call(node, module, function, arguments, timeout) do
    {pid, monitor} =
      spawn_monitor(fn ->
        try do
          :erpc.call(node, module, function, arguments, timeout)
        catch
          kind, reason -> exit({:failed, kind, reason})
        else
          reply -> exit({:done, reply})
        end
      end)

    receive do
      {:DOWN, ^monitor, _, _, {:done, reply}} -> reply
      {:DOWN, ^monitor, _, _, {:failed, kind, reason}} -> :erlang.raise(kind, reason, [])
    after
      timeout ->
        Process.demonitor(monitor, [:flush])
        Process.exit(pid, :kill)
        :erlang.error({:erpc, :timeout})
    end
  end

  @impl true
  def init(nil) do
    # After a restart, the earlier scope may still run.
    with {:error, {:already_started, pid}} <- :pg.start_link(@scope), do: Process.link(pid)
    {ref, _members} = :pg.monitor(@scope, :ready)
    :ok = :pg.join(@scope, :ready, self())
    {:ok, ref}
  end

  @impl true
  def handle_info({ref, :join, :ready, _pids}, ref) do
    ids_and_pids = [{{:"$1", :"$2", :_}, [], [{{:"$1", :"$2"}}]}]
    running = Registry.select(MyApp.Thing.Registry, ids_and_pids)

    for {id, pid} <- running, owner(id) != node(), do: send(pid, :moved)
    {:noreply, ref}
  end

  def handle_info(_other, ref), do: {:noreply, ref}
end
