defmodule MyApp.Thing do
  @moduledoc """
  A cluster-wide rate limit per client and minute, counted in Redis. `Key.term/1` encodes the client.

  In a burst, each request waits for its count while Redis keeps replying, for up to `@window`.

  It fails open, with one warning a minute. A request passes at once if the connection is closed, or
  if Redis refuses the write. If Redis is silent, also during a connection attempt, each request
  waits `@timeout` ms first, or twice that as the silence begins. A node that is too overloaded to
  read any reply for that long also takes Redis for silent.
  """

  alias MyApp.Thing.Key
  require Logger

  @limit 600
  @window 60
  @timeout 2_000

  # Positions in the atomics that all callers on this node share.
  @replies 1
  @next_warning 2
  @on_load :create_atomics

  @doc "Counts a request: `:ok`, or `{:error, {:retry_after, seconds}}`."
  def check(client) do
    key = "thing:#{Key.term(client)}"
    # In one transaction: a key without an expiry would lock the client out forever.
    count = [["SET", key, 0, "EX", @window, "NX"], ["INCR", key], ["PTTL", key]]

    case await(spawn_monitor(fn -> exit(transaction(count)) end), replies()) do
      {:ok, [_, used, _]} when used in 1..@limit -> :ok
      {:ok, [_, used, ms]} when is_integer(used) -> {:error, {:retry_after, div(ms, 1000) + 1}}
      failure -> warn_and_pass(failure)
    end
  end

  defp transaction(commands) do
    reply = Redix.transaction_pipeline(MyApp.Redix, commands, timeout: @window * 1_000)
    if match?({:ok, _results}, reply), do: :atomics.add(atomics(), @replies, 1)
    reply
  end

  # A fixed timeout would let a large burst pass. Replies to other callers show that Redis is up.
  defp await({pid, monitor} = request, replies_before) do
    receive do
      {:DOWN, ^monitor, :process, _pid, reply} -> reply
    after
      @timeout ->
        if replies() == replies_before, do: Process.exit(pid, :timeout)
        await(request, replies())
    end
  end

  defp warn_and_pass(failure) do
    now = System.monotonic_time(:second)
    due = :atomics.get(atomics(), @next_warning)

    if now >= due and :atomics.compare_exchange(atomics(), @next_warning, due, now + 60) == :ok,
      do: Logger.warning("requests pass without a limit: #{inspect(failure)}")

    :ok
  end

  defp replies, do: :atomics.get(atomics(), @replies)
  defp atomics, do: :persistent_term.get(__MODULE__)

  defp create_atomics do
    atomics = :atomics.new(2, signed: true)
    :atomics.put(atomics, @next_warning, System.monotonic_time(:second))
    :persistent_term.put(__MODULE__, atomics)
  end
end
