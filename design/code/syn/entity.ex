defmodule MyApp.Thing do
  @moduledoc """
  One process for each id, which every node finds by its name in `:syn`. It has no idle timeout.

      MyApp.Thing.call("room-1", {:put, "colour", "red"})

  Two nodes can each start one: in a partition, while a node joins or leaves, and when a start takes
  over five seconds. The process on the node that sorts first survives. The other one stops
  and loses writes that it has acknowledged, so persist important state elsewhere.
  If it traps exits, its `terminate/2` runs, and must not overwrite what the survivor has saved.
  """

  use GenServer, restart: :temporary
  @behaviour :syn_event_handler

  @scope :thing

  @doc "Joins the scope. The supervision tree calls it, on every node."
  def setup do
    # This needs syn 3.6. `set_event_handler/1` would replace the handler of every other scope.
    :ok = :syn.add_node_to_scopes([{@scope, %{event_handler: __MODULE__}}])
    :ignore
  end

  @doc """
  Calls the process for an id, and starts it here if no node runs it. If a node is silent and its
  link is full, the call outlasts its timeout, until that node is declared down.
  """
  def call(id, request, retries \\ 3) do
    with {:ok, pid} <- start(id), do: GenServer.call(pid, request)
  catch
    # It stopped before it got the request, so the request is safe to repeat.
    :exit, {:noproc, _call} when retries > 0 ->
      Process.sleep(50)
      call(id, request, retries - 1)
  end

  # `:syn` lets two nodes register one name at once, so the node that the id hashes to decides.
  defp start(id) do
    with nil <- lookup(id) do
      nodes = [node() | :syn.subcluster_nodes(:registry, @scope)]
      arbiter = Enum.max_by(nodes, &{:erlang.phash2({id, &1}), &1})
      :erpc.call(arbiter, __MODULE__, :arbitrate, [id, node()], 5_000)
    end
  catch
    _kind, _no_decision -> start_child(id, node())
  end

  # The lock is local. It ends with this process, once the new name has arrived here.
  @doc false
  def arbitrate(id, node) do
    if :global.set_lock({name(id), self()}, [node()], 0) do
      with {:ok, pid} <- lookup(id) || start_child(id, node), do: await_name(id, pid)
    else
      Process.sleep(10)
      lookup(id) || arbitrate(id, node)
    end
  end

  defp await_name(id, pid) do
    Process.sleep(1)
    pending? = lookup(id) == nil and :erpc.call(node(pid), Process, :alive?, [pid], 5_000)
    if pending?, do: await_name(id, pid), else: {:ok, pid}
  end

  defp start_child(id, node) do
    result = DynamicSupervisor.start_child({__MODULE__.Supervisor, node}, {__MODULE__, id})
    with {:error, {:already_started, pid}} <- result, do: {:ok, pid}
  end

  def start_link(id), do: GenServer.start_link(__MODULE__, id, name: name(id))

  defp name(id), do: {:via, :syn, {@scope, id}}
  defp lookup(id), do: if(pid = GenServer.whereis(name(id)), do: {:ok, pid})

  # A node starts one process at a time, so load state in `handle_continue/2`.
  @impl GenServer
  def init(_id), do: {:ok, %{}}

  @impl GenServer
  def handle_call({:put, key, value}, _from, data), do: {:reply, :ok, Map.put(data, key, value)}
  def handle_call({:get, key}, _from, data), do: {:reply, data[key], data}
  def handle_call(_other, _from, data), do: {:reply, {:error, :unknown_request}, data}

  # Runs on both nodes, so it must depend only on its arguments. `:syn` does not stop the losing
  # process: it would keep running unregistered.
  @impl :syn_event_handler
  def resolve_registry_conflict(_scope, _id, {pid_a, _, _}, {pid_b, _, _}) do
    [winner, loser] = Enum.sort_by([pid_a, pid_b], &{node(&1), &1})
    if node(loser) == node(), do: stop_loser(loser)
    winner
  end

  # A process that traps exits obeys only its supervisor. `:syn` must not wait for `terminate/2`.
  defp stop_loser(pid),
    do: spawn(DynamicSupervisor, :terminate_child, [__MODULE__.Supervisor, pid])
end
