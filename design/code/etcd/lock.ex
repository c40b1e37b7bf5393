defmodule MyApp.Thing do
  @moduledoc """
  A per-key lock in etcd: callers on all nodes wait for the same key.

      MyApp.Thing.run("account-1", fn -> settle("account-1") end)

  The lock is tied to a lease that expires 15 seconds after its last renewal. The caller is killed
  if the lease is gone, or after ten seconds without a renewal. A paused VM does not notice the
  expiry in time, so the protected resource should reject stale writes, for example by version.

  Calls may nest. `run/2` raises in an Ecto transaction, which would commit after the key is
  released. An OS command can outlive the lock: see `Watchdog`.

  A key is a string, integer or atom. Each wait that times out keeps a watcher in etcd until the
  holder is done: retry sparingly.

  Open the connection at application startup: `:eetcd.open(:thing, [~c"127.0.0.1:2379"])`.
  """

  alias MyApp.Thing.Nesting
  alias MyApp.Thing.Watchdog

  @connection :thing
  @seconds 15
  @lasts div(@seconds * 2_000, 3)
  @not_found 5

  @doc "`{:ok, result}`, or `{:error, reason}` if etcd is unreachable or after a ten-second wait."
  def run(key, work) when key != nil and is_function(work, 0) do
    name = name(to_string(key))
    if Nesting.token(name), do: {:ok, work.()}, else: locked(name, Nesting.holding(name, work))
  end

  # etcd locks by prefix, so `"a"` would wait for `"a/b"`. An encoded key has its own prefix, because
  # another key may look like its encoding.
  defp name(key) do
    if String.contains?(key, "/"), do: "thing%/#{URI.encode_www_form(key)}", else: "thing/#{key}"
  end

  defp locked(name, work) do
    if in_transaction?(), do: raise(ArgumentError, "start the transaction inside the work")

    with {:ok, %{ID: lease}} <- ask(fn -> :eetcd_lease.grant(@connection, @seconds) end) do
      try do
        request = :eetcd_lock.with_timeout(:eetcd_lock.new(@connection), 10_000)

        with {:ok, _key} <- ask(fn -> :eetcd_lock.lock(request, name, lease) end),
             do: hold(lease, work)
      after
        ask(fn -> :eetcd_lease.revoke(@connection, lease) end)
      end
    end
  end

  # Renews first: the wait has used up some of the lease, or all of it.
  defp hold(lease, work) do
    asked = System.monotonic_time(:millisecond)

    case renew(lease) do
      :ok -> Watchdog.run(%{asked: asked, lasts: @lasts, renew: fn -> renew(lease) end}, work)
      reason -> {:error, reason}
    end
  end

  # Not `keep_alive/2`, which notices a silent server only after the lease has expired.
  defp renew(lease) do
    case ask(fn -> :eetcd_lease.keep_alive_once(@connection, lease) end) do
      {:ok, _reply} -> :ok
      {:error, %{"grpc-status": @not_found}} -> :lost
      {:error, _reason} -> :unknown
    end
  end

  # In a process of its own: after a timeout, eetcd sends the late reply to whoever asked.
  defp ask(request) do
    :erpc.call(node(), request, 15_000)
  catch
    :error, {:erpc, reason} -> {:error, reason}
  end

  # Ecto keeps the connection of an open transaction in the process dictionary.
  @spec in_transaction?() :: boolean
  defp in_transaction?,
    do: Enum.any?(Process.get(), &match?({_key, %{conn_mode: :transaction}}, &1))
end
