defmodule MyApp.Thing do
  @moduledoc """
  A per-key lock that a majority of the nodes grants to one holder at a time.

      MyApp.Thing.run("account-1", fn fence -> Bank.settle("account-1", fence) end)

  A lock is released when its work finishes, or expires after 30 seconds if its holder is dead or
  cut off. Work that takes more than 20 seconds is stopped, before another caller can acquire the
  key. An OS command can outlive the lock: see `Watchdog`.

  A paused VM does not notice the expiry and continues when it resumes. So send the fencing token
  with each write: it increases with each holder, and the resource can reject a smaller one.

  The key of a holder that died stays in memory until it is locked again.

  Calls may nest. The work runs in another process, outside any transaction of the caller.
  """

  alias MyApp.Thing.Nesting
  alias MyApp.Thing.Raft
  alias MyApp.Thing.Watchdog

  @granted 30_000
  @longest 20_000

  @doc """
  Runs the work: `{:ok, result}` or `{:error, reason}`. After `:held` or `:unknown` (no
  majority answered) it did not run. After `:timeout` it was killed, and may be partly done.
  """
  def run(key, work) do
    if fence = Nesting.token(key), do: {:ok, work.(fence)}, else: locked(key, work)
  end

  defp locked(key, work) do
    id = :crypto.strong_rand_bytes(16)
    asked = System.monotonic_time(:millisecond)
    reply = Raft.command({id, :take}, {:take, key, id})

    try do
      with {:ok, fence} <- reply, do: hold(key, fence, asked, work)
    after
      # A request without an answer may have been granted too.
      if reply != {:error, :held}, do: Raft.command({id, :release}, {:release, key, id}, 1)
    end
  end

  defp hold(key, fence, asked, work) do
    work = Nesting.holding(key, fence, fn -> work.(fence) end)
    lease = %{asked: asked, lasts: @longest}
    with {:error, :lost} <- Watchdog.run_isolated(lease, work), do: {:error, :timeout}
  end

  # Called by `MyApp.Thing.Machine` on each member. `now` is the time of its leader.

  @doc false
  def new, do: %{fence: 0, held: %{}}

  # A restart replays the log, and refusing a logged command stops the group. So once deployed, put
  # a new rule in the calling function, or in a new command if it needs the state.
  @doc false
  def change({:take, key, id}, now, %{fence: fence, held: held} = state) do
    case held do
      %{^key => {_holder, until}} when now < until ->
        {state, {:error, :held}}

      _free ->
        {%{fence: fence + 1, held: Map.put(held, key, {id, now + @granted})}, {:ok, fence + 1}}
    end
  end

  def change({:release, key, id}, _now, %{held: held} = state) do
    case held do
      %{^key => {^id, _until}} -> {%{state | held: Map.delete(held, key)}, :ok}
      _over -> {state, :ok}
    end
  end
end
