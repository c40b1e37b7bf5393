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

  @doc "Calls the process for an id, on whichever node it runs."
  def call(id, request, retries \\ 20), do: route(id, request) |> or_retry(id, request, retries)

  defp route(id, request) do
    case Ring.owner(id) do
      nil -> :moved
      node -> Ring.call(node, __MODULE__, :call_here, [id, request], 5_000)
    end
  end

  @doc "Starts the process of an id if it belongs on this node."
  def start(id) do
    case Registry.lookup(__MODULE__.Registry, id) do
      [{pid, _value}] ->
        {:ok, pid}

      [] ->
        if here?(id),
          do: DynamicSupervisor.start_child(__MODULE__.Supervisor, {__MODULE__, id}),
          else: :ignore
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
  catch
    # Only these are safe to repeat: after a timeout or a lost node, the request may have been applied.
    :exit, {reason, _call} when reason in [:noproc, {:shutdown, :moved}] -> :moved
  end

  defp or_retry({:ok, reply}, _id, _request, _retries), do: reply
  defp or_retry(:moved, _id, _request, 0), do: {:error, :unavailable}

  defp or_retry(:moved, id, request, retries) do
    Process.sleep(100)
    call(id, request, retries - 1)
  end

  defp here?(id), do: Ring.owner(id) == node()

  def start_link(id) do
    GenServer.start_link(__MODULE__, id, name: {:via, Registry, {__MODULE__.Registry, id}})
  end

  # The ring may have changed before the name was registered.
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
