/** Stores with a versioned read and write, and a counter that ignores them. */

export const counter = `defmodule Depot.Seats do
  alias Depot.Store

  def take(show) do
    left = Store.get(show)
    Store.put(show, left - 1)
  end
end
`;

export const agentStore = `defmodule Depot.Store do
  use Agent

  def start_link(_), do: Agent.start_link(fn -> %{} end, name: __MODULE__)

  def get(key), do: key |> entry() |> elem(0)

  def put(key, value) do
    Agent.update(__MODULE__, &Map.update(&1, key, {value, 1}, fn {_, n} -> {value, n + 1} end))
  end

  def get_with_version(key) do
    {value, version} = entry(key)
    {:ok, value, version}
  end

  def put_if_version(key, value, version) do
    Agent.get_and_update(__MODULE__, fn state ->
      case Map.get(state, key, {0, 0}) do
        {_, ^version} -> {:ok, Map.put(state, key, {value, version + 1})}
        _ -> {{:error, :version_mismatch}, state}
      end
    end)
  end

  defp entry(key), do: Agent.get(__MODULE__, &Map.get(&1, key, {0, 0}))
end
`;

/** Has other names, results and argument order, so that only its code can tell how to call it. */
export const serverStore = `defmodule Depot.Store do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, %{}, name: __MODULE__)
  def get(key), do: GenServer.call(__MODULE__, {:get, key})
  def put(key, value), do: GenServer.call(__MODULE__, {:put, key, value})
  def checkout(key), do: GenServer.call(__MODULE__, {:checkout, key})
  def commit(key, seen, value), do: GenServer.call(__MODULE__, {:commit, key, seen, value})

  def init(state), do: {:ok, state}

  def handle_call({:get, key}, _from, state) do
    {_, value} = entry(state, key)
    {:reply, value, state}
  end

  def handle_call({:put, key, value}, _from, state) do
    {count, _} = entry(state, key)
    {:reply, :ok, Map.put(state, key, {count + 1, value})}
  end

  def handle_call({:checkout, key}, _from, state), do: {:reply, entry(state, key), state}

  def handle_call({:commit, key, seen, value}, _from, state) do
    {count, _} = entry(state, key)

    if count == seen do
      {:reply, :ok, Map.put(state, key, {count + 1, value})}
    else
      {:reply, {:stale, count}, state}
    end
  end

  defp entry(state, key), do: Map.get(state, key, {0, 0})
end
`;

/** Compares in a match specification, which Netsplit does not evaluate. */
export const tableStore = `defmodule Depot.Store do
  def start_link(_), do: {:ok, :ets.new(__MODULE__, [:named_table, :public])}

  def get(key) do
    case get_with_version(key) do
      {:ok, value, _version} -> value
      :error -> 0
    end
  end

  def put(key, value) do
    :ets.insert(__MODULE__, {key, value, System.unique_integer()})
    :ok
  end

  def get_with_version(key) do
    case :ets.lookup(__MODULE__, key) do
      [{_, value, version}] -> {:ok, value, version}
      [] -> :error
    end
  end

  def put_if_version(key, value, version) do
    row = {key, value, System.unique_integer()}

    case :ets.select_replace(__MODULE__, [{{key, :_, version}, [], [{:const, row}]}]) do
      1 -> :ok
      0 -> {:error, :version_mismatch}
    end
  end
end
`;
