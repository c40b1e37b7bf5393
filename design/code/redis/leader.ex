defmodule MyApp.Thing do
  @moduledoc """
  Runs a child on the node that holds a key in Redis.

      {MyApp.Thing, MyApp.Nightly}

  Every five seconds each node takes or renews the key, which expires after 30. A leader that cannot
  renew stops its child, and kills it after five seconds. A node whose child keeps crashing gives up
  the key, and competes again. An OS command that the child has started is not stopped with it.

  A paused VM, or a Redis that loses the key in a failover or restart, can still produce two leaders.
  There is no fencing token: guard what the child writes with a version or a unique index.
  """

  alias MyApp.Thing.Candidate

  @key "thing:leader"
  # `:silence` and `:shutdown` together must stay well below the expiry.
  @times [interval: 5_000, silence: 10_000, shutdown: 5_000, handover: 0]
  @claim """
  local holder = redis.call('GET', KEYS[1])
  if not holder or holder == ARGV[1] then return redis.call('SET', KEYS[1], ARGV[1], 'PX', 30000) end
  """
  @release "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end"

  @spec child_spec(Candidate.child()) :: Supervisor.child_spec()
  def child_spec(child),
    do: %{id: __MODULE__, start: {__MODULE__, :start_link, [child]}, shutdown: :infinity}

  @doc "Competes for the key, and runs `child` while this node holds it."
  @spec start_link(Candidate.child()) :: GenServer.on_start()
  def start_link(child), do: Candidate.start_link(__MODULE__, child, @times, name: __MODULE__)

  @doc "Whether this node runs the child."
  @spec leader?() :: boolean
  def leader?, do: Candidate.token(__MODULE__) != nil

  # An error also ends the role, because Redis may come back without the key.
  @doc false
  @spec claim(String.t()) :: {:ok, String.t()} | {:error, :held}
  def claim(id), do: if(script(@claim, id) == {:ok, "OK"}, do: {:ok, id}, else: {:error, :held})

  @doc false
  @spec release(String.t()) :: term
  def release(id), do: script(@release, id)

  defp script(script, id) do
    Redix.command(MyApp.Redix, ["EVAL", script, 1, @key, id], timeout: 2_000)
  end
end
