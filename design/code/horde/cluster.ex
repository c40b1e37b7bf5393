defmodule MyApp.Thing do
  @moduledoc """
  A cluster-wide process registry and supervisor with Horde.

      MyApp.Thing.start_child({MyApp.Thing.Worker, "room-1"})
      MyApp.Thing.call("room-1", :state)

  In a partition both sides run every process, even with Horde's quorum distribution. When it
  heals, one of two processes with the same name is stopped and its state is lost, so persist
  important state elsewhere. Horde can then also forget to restart the other one when its node is
  lost, so call `start_child/1` again when a name has no process.
  """

  use Supervisor

  @registry __MODULE__.Registry
  @processes __MODULE__.Processes

  def start_link(_options), do: Supervisor.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "A cluster-wide name. The key is escaped, because Horde uses it as an ETS pattern."
  def via(key), do: {:via, Horde.Registry, {@registry, escape(key)}}

  defp escape(atom) when atom == :_ or (atom > :"$" and atom < :%), do: {:"$atom", "#{atom}"}
  defp escape(map) when is_map(map), do: {:%{}, escape(Enum.sort(Map.to_list(map)))}
  defp escape(tuple) when is_tuple(tuple), do: List.to_tuple(escape(Tuple.to_list(tuple)))
  defp escape([head | tail]), do: [escape(head) | escape(tail)]
  defp escape(other), do: other

  @doc "Calls a process. Waits two seconds for a missing name: a new one arrives with the next sync."
  def call(key, request, retries \\ 20) do
    if pid = GenServer.whereis(via(key)) do
      GenServer.call(pid, request)
    else
      Process.sleep(100)
      if retries > 0, do: call(key, request, retries - 1), else: {:error, :not_found}
    end
  end

  @doc """
  Starts a child on a node that Horde chooses: `:ignore` when its name is taken. After
  `{:error, :timeout}` the child may still start.
  """
  def start_child(child) do
    # Horde never replies if the node that it chose is lost during the call.
    start = fn -> exit({:done, Horde.DynamicSupervisor.start_child(@processes, child)}) end
    {pid, monitor} = spawn_monitor(start)

    receive do
      {:DOWN, ^monitor, _, _, {:done, result}} -> result
      {:DOWN, ^monitor, _, _, reason} -> {:error, reason}
    after
      10_000 ->
        Process.demonitor(monitor, [:flush])
        Process.exit(pid, :kill)
        {:error, :timeout}
    end
  end

  @impl true
  def init(nil) do
    # By default, four crashes of one process would stop all the others on its node.
    restarts = [strategy: :one_for_one, max_restarts: 100_000, max_seconds: 1]

    children = [
      {Horde.Registry, keys: :unique, name: @registry, members: :auto},
      {Horde.DynamicSupervisor, [name: @processes, members: :auto] ++ restarts}
    ]

    Supervisor.init(children, strategy: :rest_for_one)
  end
end
