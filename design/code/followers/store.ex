defmodule MyApp.Thing do
  @moduledoc """
  Values that three nodes write through Raft and all nodes read from local memory.

  `MyApp.Thing.Raft` runs on those three. Every node keeps a copy and polls them for changes every
  second. While they are unreachable, it serves the last values it received.
  """

  use GenServer
  alias MyApp.Thing.Raft

  @interval 1_000

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "Writes a value, from any node. Retry with the same id after `{:error, :unknown}`."
  def put(request_id, key, value), do: Raft.command(request_id, {:put, key, value})

  @doc """
  This node's copy of the value, or nil. `age/0` says how stale it can be. After a start, it waits
  five seconds for the first copy, and then raises: until then, every key would look absent.
  """
  def get(key) do
    await_copy(100)

    case :ets.lookup(__MODULE__, {:key, key}) do
      [{_key, value}] -> value
      [] -> nil
    end
  end

  @doc """
  Milliseconds since this copy was last confirmed, or `:infinity` before it is loaded. Take the node
  out of service when it is old.
  """
  def age do
    case :ets.lookup(__MODULE__, :seen) do
      [{:seen, at}] -> System.monotonic_time(:millisecond) - at
      [] -> :infinity
    end
  end

  @spec await_copy(non_neg_integer) :: :ok
  defp await_copy(tries) do
    cond do
      :ets.member(__MODULE__, :seen) -> :ok
      tries == 0 -> raise "#{inspect(__MODULE__)} has no copy yet: is its Raft group running?"
      true -> Process.sleep(50) && await_copy(tries - 1)
    end
  end

  @impl true
  def init(nil) do
    :ets.new(__MODULE__, [:named_table, read_concurrency: true])
    {:ok, 0, {:continue, :ask}}
  end

  @impl true
  def handle_continue(:ask, version) do
    Process.send_after(self(), :ask, @interval)
    asked = System.monotonic_time(:millisecond)

    case Raft.query(:since, [version]) do
      {:ok, {newest, changes}} ->
        rows = for {key, value} <- changes, do: {{:key, key}, value}
        :ets.insert(__MODULE__, [{:seen, asked} | rows])
        {:noreply, newest}

      {:error, _reason} ->
        {:noreply, version}
    end
  end

  @impl true
  def handle_info(:ask, version), do: {:noreply, version, {:continue, :ask}}
  def handle_info(_other, version), do: {:noreply, version}

  # Called by `MyApp.Thing.Machine` on each of the three members. It must be deterministic: no
  # clock, random number, process or node name.

  @doc false
  def new, do: %{version: 0, values: %{}}

  # A restart replays the log, and refusing a logged command stops the group. So once deployed, put
  # a new rule in the calling function, or in a new command if it needs the state.
  @doc false
  def change({:put, key, value}, _now, %{version: version, values: values}) do
    {%{version: version + 1, values: Map.put(values, key, {version + 1, value})}, :ok}
  end

  @doc false
  def since(seen, %{version: version, values: values}) do
    {version, for({key, {changed, value}} <- values, changed > seen, do: {key, value})}
  end
end
