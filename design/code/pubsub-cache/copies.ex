defmodule MyApp.Thing do
  @moduledoc """
  A per-node in-memory cache with invalidation by broadcast.

      MyApp.Thing.get("user-1", &load_user/1)
      MyApp.Thing.invalidate("user-1")

  A lost message leaves an old copy until it expires, and a running load may miss a change.
  While the source is unreachable, the last value is served until it is as old as `@stale`.
  `outage?/2` says which failures mean that. Any other, as for a row that is gone or forbidden,
  drops the copy and reaches the caller. A load is killed after `@load_timeout`.
  """

  use GenServer
  import Cachex.Spec
  require Logger

  @cache __MODULE__.Copies
  @expiry :timer.minutes(1)
  @stale :timer.hours(1)
  @load_timeout 30_000
  @topic "thing"
  # Add the exception that your loader raises when its source is down.
  @outages [DBConnection.ConnectionError, Redix.ConnectionError] ++
             [Req.TransportError, Finch.TransportError, Mint.TransportError]

  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "The value of a key. On a miss one process calls `load`, and the others wait for it."
  def get(key, load) when is_function(load, 1) do
    case Cachex.fetch(@cache, {:fresh, key}, fn _key -> renew(key, load) end) do
      {:error, reason} -> last_value(key, {:exit, {:load_failed, reason}, []})
      {:ignore, {_kind, _reason, _stack} = failure} -> last_value(key, failure)
      found_or_loaded -> elem(found_or_loaded, 1).value
    end
  end

  @doc "Drops this node's copy, and tells connected nodes to drop theirs. Raises in a transaction."
  def invalidate(key) do
    # Before the commit, nodes would load the old value again.
    if in_transaction?(), do: raise(ArgumentError, "invalidate the key after the commit")
    drop(key)
    announce(@topic, {:changed, key})
  end

  defp renew(key, load) do
    Cachex.put(@cache, {:loading, key}, true, expire: @load_timeout)
    # Wrapped, so that nil is cached too.
    copy = %{value: load_in_time(key, load)}
    Cachex.put(@cache, {:last, key}, copy, expire: @stale)
    Cachex.put(@cache, {:fresh, key}, copy, expire: @expiry)
    # The mark is gone if the key was invalidated meanwhile.
    if Cachex.get(@cache, {:loading, key}) != {:ok, true}, do: drop(key)
    {:ignore, copy}
  catch
    kind, reason -> {:ignore, {kind, reason, __STACKTRACE__}}
  after
    Cachex.del(@cache, {:loading, key})
  end

  # Cachex's process for a load outlives its callers. If it hung, the key would block forever.
  defp load_in_time(key, load) do
    {:ok, timer} = :timer.kill_after(@load_timeout)

    try do
      load.(key)
    after
      :timer.cancel(timer)
    end
  end

  defp last_value(key, {kind, reason, stack}) do
    if not outage?(kind, reason), do: Cachex.del(@cache, {:last, key})

    case Cachex.get(@cache, {:last, key}) do
      {:ok, %{} = copy} ->
        Logger.warning("serving the last copy: #{Exception.format_banner(kind, reason)}")
        Cachex.put(@cache, {:fresh, key}, copy, expire: 5_000)
        copy.value

      _none ->
        :erlang.raise(kind, reason, stack)
    end
  end

  # In Postgres, these SQLSTATE classes mean a lost connection, no resources and a shutdown.
  @spec outage?(atom, term) :: boolean
  defp outage?(:error, %{postgres: %{pg_code: code}}),
    do: String.starts_with?(code, ["08", "53", "57"])

  defp outage?(:error, %type{}), do: type in @outages
  defp outage?(:exit, {:load_failed, reason}), do: reason == :killed
  defp outage?(:exit, {reason, _call}), do: reason in [:timeout, :noproc]
  defp outage?(_kind, _reason), do: false

  # Ecto keeps the connection of an open transaction in the process dictionary.
  @spec in_transaction?() :: boolean
  defp in_transaction?,
    do: Enum.any?(Process.get(), &match?({_key, %{conn_mode: :transaction}}, &1))

  # A broadcast blocks at a full link to a silent node, before it has reached everyone else. So it
  # runs in a task, which then tells each node separately.
  defp announce(topic, message) do
    args = [MyApp.PubSub, topic, message]
    tell = &spawn(:erpc, :cast, [&1, Phoenix.PubSub, :local_broadcast, args])

    Task.start(fn ->
      task = Task.async(Phoenix.PubSub, :broadcast, args)
      Task.yield(task, 1_000) || Task.shutdown(task) || Enum.each([node() | Node.list()], tell)
    end)

    :ok
  end

  defp drop(key), do: for(age <- [:loading, :last, :fresh], do: Cachex.del(@cache, {age, key}))

  @impl true
  def init(nil) do
    # After a restart, the previous cache may still be stopping.
    monitor = Process.monitor(@cache)
    receive do: ({:DOWN, ^monitor, _type, _name, _reason} -> :ok)
    # Each key has two entries: the fresh copy and the last one.
    limit = hook(module: Cachex.Limit.Scheduled, args: {100_000 * 2, [], []})
    {:ok, _pid} = Cachex.start_link(@cache, hooks: [limit])
    :ok = Phoenix.PubSub.subscribe(MyApp.PubSub, @topic)
    {:ok, nil}
  end

  @impl true
  def handle_info({:changed, key}, nil) do
    drop(key)
    {:noreply, nil}
  end

  def handle_info(_other, nil), do: {:noreply, nil}
end
