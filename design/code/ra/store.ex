defmodule MyApp.Thing do
  @moduledoc """
  A consistent key-value store: a majority of the nodes commits every change, in a single order.

  Every value has a version. `put/4` takes the version that was read, and is rejected if another
  write came first, so that no update is lost.

  `request_id` is an idempotency key. `{:error, :unknown}` means that no majority replied in time,
  and the command may still commit. Retry with the same id, and it is applied once. The same id
  with a different change returns `{:error, :id_reused}`, so use a new id after a conflict.
  """

  alias MyApp.Thing.Raft

  @doc """
  Compare-and-set (version 0 for a new key): `{:ok, version}` or `{:error, {:changed, version}}`.
  """
  def put(request_id, key, version, value),
    do: Raft.command(request_id, {:put, key, version, value})

  @doc "`{:ok, {version, value}}`, with version 0 for a key that was never written."
  def fetch(key), do: Raft.query(:read, [key])

  # Called by `MyApp.Thing.Machine` on each member. It must be deterministic: no clock, random
  # number, process or node name.

  @doc false
  def new, do: %{}

  # A restart replays the log, and refusing a logged command stops the group. So once deployed, put
  # a new rule in the calling function, or in a new command if it needs the state.
  @doc false
  def change({:put, key, seen, value}, _now, state) do
    case read(key, state) do
      {^seen, _old} -> {Map.put(state, key, {seen + 1, value}), {:ok, seen + 1}}
      {version, _newer} -> {state, {:error, {:changed, version}}}
    end
  end

  @doc false
  def read(key, state), do: Map.get(state, key, {0, nil})
end
