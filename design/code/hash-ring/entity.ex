defmodule MyApp.Thing do
  @moduledoc """
  One process per id, on the node that the id hashes to. It starts on its first call. Its state is
  in memory only, and is lost when it moves.
  A process stops after `@idle` without a message.

      MyApp.Thing.call("lobby-1", {:put, "colour", "red"})

  While nodes join and leave, two nodes can run the same id for a few seconds.
  """

  use GenServer, restart: :temporary
  alias __MODULE__.Ring

  @idle :timer.minutes(30)

  @doc "Calls the process for an id, on whichever node it runs. Fails if that node stops meanwhile."
  def call(id, request, retries \\ 20) do
    owner = Ring.owner(id)

    case owner && Ring.call(owner, __MODULE__, :call_here, [id, request], 5_000) do
      {:ok, reply} ->
        reply

      _moved when retries == 0 ->
        {:error, :unavailable}

      _moved ->
        Process.sleep(100)
        call(id, request, retries - 1)
    end
  end

  @doc "Starts the process of an id if it belongs on this node."
  def start(id) do
    cond do
      pid = GenServer.whereis(name(id)) -> {:ok, pid}
      here?(id) -> DynamicSupervisor.start_child(__MODULE__.Supervisor, {__MODULE__, id})
      true -> :ignore
    end
  end

  @doc false
  def call_here(id, request) do
    case start(id) do
      {:ok, pid} -> {:ok, GenServer.call(pid, request)}
      {:error, {:already_started, pid}} -> {:ok, GenServer.call(pid, request)}
      {:error, reason} -> {:ok, {:error, reason}}
      :ignore -> :moved
    end
  rescue
    # The registry has stopped with the application.
    ArgumentError -> :moved
  catch
    # Only these are safe to repeat: after a timeout or a lost node, the request may have been applied.
    :exit, {reason, _call} when reason in [:noproc, {:shutdown, :moved}] -> :moved
  end

  defp here?(id), do: Ring.owner(id) == node()
  defp name(id), do: {:via, Registry, {__MODULE__.Registry, id}}

  def start_link(id), do: GenServer.start_link(__MODULE__, id, name: name(id))

  # The ring may have changed before the name was registered.
  # A node starts one process at a time, so load state in `handle_continue/2`.
  @impl true
  def init(id), do: if(here?(id), do: {:ok, %{}, @idle}, else: :ignore)

  @impl true
  def handle_call({:put, key, value}, _from, data),
    do: {:reply, :ok, Map.put(data, key, value), @idle}

  def handle_call({:get, key}, _from, data), do: {:reply, data[key], data, @idle}
  def handle_call(_other, _from, data), do: {:reply, {:error, :unknown_request}, data, @idle}

  @impl true
  def handle_info(why, data) when why in [:moved, :timeout],
    do: {:stop, {:shutdown, :moved}, data}

  def handle_info(_other, data), do: {:noreply, data, @idle}
end
