defmodule MyApp.Thing do
  @moduledoc """
  One process for each id, which every node finds by its `:global` name. It starts on the node that
  calls it first.
  A process stops after `@idle` without a message.

      MyApp.Thing.call("room-1", {:put, "colour", "red"})

  Each start takes a lock on all nodes, so it waits until a silent node is declared down.

  In a partition each side starts its own process. When the nodes reconnect, `:global` kills one of
  the two and its state is lost, so persist important state elsewhere.
  """

  use GenServer, restart: :temporary

  @idle :timer.minutes(30)

  @doc """
  Calls the process for an id, and starts it here if no node runs it. If its node is silent and the
  link is full, the call outlasts its timeout, until that node is declared down.
  """
  @spec call(term, term, non_neg_integer) :: term
  def call(id, request, retries \\ 3) do
    with {:ok, pid} <- start(id), do: GenServer.call(pid, request)
  catch
    # It stopped before it read the request, so the request is safe to repeat.
    :exit, {reason, _call} when reason in [:noproc, {:shutdown, :idle}] and retries > 0 ->
      call(id, request, retries - 1)
  end

  @doc "Returns the process for an id, and starts it if needed."
  @spec start(term) :: {:ok, pid} | {:error, term}
  def start(id) do
    if pid = GenServer.whereis(name(id)), do: {:ok, pid}, else: start_child(id)
  end

  defp start_child(id) do
    case DynamicSupervisor.start_child(__MODULE__.Supervisor, {__MODULE__, id}) do
      # The process that won the name has exited since.
      {:error, {:already_started, :undefined}} -> start(id)
      {:error, {:already_started, pid}} -> {:ok, pid}
      started_or_failed -> started_or_failed
    end
  end

  @spec start_link(term) :: GenServer.on_start()
  def start_link(id), do: GenServer.start_link(__MODULE__, id, name: name(id))

  defp name(id), do: {:global, {__MODULE__, id}}

  @impl true
  def init(_id), do: {:ok, %{}, @idle}

  @impl true
  def handle_call({:put, key, value}, _from, data),
    do: {:reply, :ok, Map.put(data, key, value), @idle}

  def handle_call({:get, key}, _from, data), do: {:reply, data[key], data, @idle}
  def handle_call(_other, _from, data), do: {:reply, {:error, :unknown_request}, data, @idle}

  @impl true
  def handle_info(:timeout, data), do: {:stop, {:shutdown, :idle}, data}
  def handle_info(_other, data), do: {:noreply, data, @idle}
end
