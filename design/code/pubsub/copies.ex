defmodule MyApp.Thing do
  @moduledoc """
  A cache for values that are expensive to load: the node that loads a value sends it to the
  connected nodes. A lost message costs one more cache miss.

      MyApp.Thing.get("user-1", :timer.minutes(10), &load_user/1)
  """

  use GenServer
  alias MyApp.Thing.Cache

  @pubsub MyApp.PubSub
  @topic "thing"

  def start_link(_options) do
    server = {GenServer, :start_link, [__MODULE__, nil, [name: __MODULE__]]}
    Supervisor.start_link([Cache, %{id: __MODULE__, start: server}], strategy: :one_for_one)
  end

  @doc """
  The value of a key, loaded or received at most `max_age` milliseconds ago. `load` reads the
  original in another process, outside the caller's transaction, and has a deadline. What it raises
  is raised here, and is not cached.
  """
  def get(key, max_age, load) when is_function(load, 1),
    do: Cache.get(key, max_age, &share(&1, load.(&1), max_age))

  # In another process: a broadcast blocks while the connection to a silent node is full.
  defp share(key, value, max_age) do
    message = {:loaded, key, %{value: value}, ceil(max_age * (1 - :rand.uniform() / 10))}
    server = Process.whereis(__MODULE__)
    broadcast = fn -> Phoenix.PubSub.broadcast_from(@pubsub, server, @topic, message) end
    :timer.kill_after(5_000, spawn(broadcast))
    value
  end

  @impl true
  def init(nil) do
    :ok = Phoenix.PubSub.subscribe(@pubsub, @topic)
    {:ok, nil}
  end

  @impl true
  def handle_info({:loaded, key, %{value: value}, expiry}, nil) do
    copy = %{value: value, at: System.monotonic_time(:millisecond)}
    Cachex.put(Cache, key, copy, expire: expiry)
    {:noreply, nil}
  end

  def handle_info(_other, nil), do: {:noreply, nil}
end
