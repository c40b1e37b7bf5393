defmodule MyApp.Thing do
  @moduledoc """
  A per-node in-memory cache with a TTL. On a miss one process loads the value, and the others
  wait for it.

      MyApp.Thing.get("user-1", :timer.minutes(10), &load_user/1)
  """

  import Cachex.Spec

  @load_timeout 30_000

  def child_spec(_options) do
    # The least recently written entries are evicted first, however often they are read.
    limit = hook(module: Cachex.Limit.Scheduled, args: {100_000, [], []})
    Supervisor.child_spec({Cachex, [__MODULE__, [hooks: [limit]]]}, id: __MODULE__)
  end

  @doc """
  The value of a key, at most `max_age` milliseconds old. `load` reads the original in another
  process, outside the caller's transaction. What it raises is raised here, and is not cached.
  After `@load_timeout` it is killed, and its callers exit with `{:load_failed, :killed}`.
  """
  def get(key, max_age, load) when is_function(load, 1) do
    oldest = System.monotonic_time(:millisecond) - max_age
    copy = fetch(key, max_age, load)

    # Another caller may have stored it with a longer `max_age`.
    if copy.at < oldest do
      Cachex.del(__MODULE__, key)
      fetch(key, max_age, load).value
    else
      copy.value
    end
  end

  defp fetch(key, max_age, load) do
    # Jitter: entries that were loaded together must not expire together.
    expiry = ceil(max_age * (1 - :rand.uniform() / 10))
    __MODULE__ |> Cachex.fetch(key, &renew(&1, load, expiry)) |> unwrap()
  end

  # Cachex treats nil as a miss and replaces exceptions with its own, so both are wrapped.
  defp renew(key, load, expiry) do
    value = load_in_time(key, load)
    {:commit, %{value: value, at: System.monotonic_time(:millisecond)}, expire: expiry}
  catch
    kind, reason -> {:ignore, {kind, reason, __STACKTRACE__}}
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

  defp unwrap({:error, reason}), do: exit({:load_failed, reason})
  defp unwrap({:ignore, {kind, reason, stack}}), do: :erlang.raise(kind, reason, stack)
  defp unwrap(found_or_loaded), do: elem(found_or_loaded, 1)
end
