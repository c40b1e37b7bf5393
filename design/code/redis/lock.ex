defmodule MyApp.Thing do
  @moduledoc """
  A lock for each key in Redis, which expires unless its holder renews it.

      MyApp.Thing.run("account-1", fn -> settle("account-1") end)

  A Redis failover or a paused VM can produce two holders, and there is no fencing token: guard what
  the work writes with a version or a unique index. OS commands can outlive the lock (`Watchdog`).

  Calls may nest. The work runs in another process, outside any transaction of the caller.
  """

  alias MyApp.Thing.Key
  alias MyApp.Thing.Nesting
  alias MyApp.Thing.Watchdog

  @renew "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end"
  @release "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end"

  @doc """
  Runs `work` while it holds the lock, and does not wait for a lock that is held. `ttl` is in
  milliseconds. If the key is gone, or no renewal succeeds for two thirds of `ttl`, the work is
  killed and `{:error, :lost}` is returned.
  """
  @spec run(String.t() | integer | atom, (() -> result), pos_integer) ::
          {:ok, result} | {:error, :held | :lost | Exception.t()}
        when result: term
  def run(key, work, ttl \\ 30_000) when is_function(work, 0) do
    name = "thing:lock:#{Key.scalar(key)}"

    if Nesting.token(name),
      do: {:ok, work.()},
      else: locked(name, Nesting.holding(name, work), ttl)
  end

  defp locked(name, work, ttl) do
    lock = [name, Base.encode16(:crypto.strong_rand_bytes(16))]
    asked = System.monotonic_time(:millisecond)
    lease = %{asked: asked, lasts: div(ttl * 2, 3), renew: fn -> renew(lock, ttl) end}
    reply = command(["SET"] ++ lock ++ ["NX", "PX", ttl], ttl)

    try do
      case reply do
        {:ok, "OK"} -> Watchdog.run_isolated(lease, work)
        {:ok, nil} -> {:error, :held}
        {:error, reason} -> {:error, reason}
      end
    after
      # A request without an answer may have been granted too.
      if reply != {:ok, nil}, do: command(["EVAL", @release, 1 | lock], ttl)
    end
  end

  defp renew(lock, ttl) do
    case command(["EVAL", @renew, 1] ++ lock ++ [ttl], ttl) do
      {:ok, 1} -> :ok
      {:ok, _not_ours} -> :lost
      {:error, _reason} -> :unknown
    end
  end

  defp command(command, ttl) do
    Redix.command(MyApp.Redix, command, timeout: div(ttl, 6))
  catch
    :exit, _reason -> {:error, RuntimeError.exception("MyApp.Redix is not running")}
  end
end
