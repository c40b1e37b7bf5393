defmodule MyApp.Thing do
  @moduledoc """
  A cluster-wide rate limit per client and minute, counted in Redis. `1` and `"1"` are one client.

  It fails open: without a reply in `@timeout` ms, a request passes with a warning. Thousands of
  calls at once can take that long on a healthy Redis: to limit such bursts, raise it.
  """

  require Logger

  @limit 600
  @window 60
  @timeout 50

  @doc "Counts a request: `:ok`, or `{:error, {:retry_after, seconds}}`."
  def check(client) do
    key = name(client)
    # In one transaction: a key without an expiry would lock the client out forever.
    count = [["SET", key, 0, "EX", @window, "NX"], ["INCR", key], ["PTTL", key]]

    case in_time(count) do
      {:ok, [_, used, _]} when used in 1..@limit -> :ok
      {:ok, [_, used, ms]} when is_integer(used) -> {:error, {:retry_after, div(ms, 1000) + 1}}
      failure -> warn_and_pass(failure)
    end
  end

  defp name(client) when is_binary(client), do: "thing:#{client}"

  # Unsorted, a map can print differently on each node. A struct shown as `#Name<...>` hides fields.
  defp name(client) do
    whole = [limit: :infinity, printable_limit: :infinity, charlists: :as_lists]
    plain? = not (inspect(client, whole) =~ ~r/#(?!DateTime<|Decimal<)[\w.]+</)
    name(inspect(client, [structs: plain?, custom_options: [sort_maps: true]] ++ whole))
  end

  # The timeout of older Redix versions does not cover connecting and sending. Unlike a `Task`,
  # this sends no message to a caller that traps exits.
  defp in_time(commands) do
    arguments = [MyApp.Redix, commands, [timeout: @timeout]]
    :erpc.call(node(), Redix, :transaction_pipeline, arguments, @timeout)
  catch
    _kind, reason -> {:error, reason}
  end

  # About once a second. Replacing a small integer in `:persistent_term` starts no global collection.
  defp warn_and_pass(failure) do
    now = System.monotonic_time(:second)

    if :persistent_term.get(__MODULE__, nil) != now do
      :persistent_term.put(__MODULE__, now)
      Logger.warning("requests pass without a limit: #{inspect(failure)}")
    end

    :ok
  end
end
