defmodule MyApp.Thing do
  @moduledoc """
  The ids (`jti`) of revoked tokens, in a Raft group. Check the signature and the expiry first.
  """

  alias MyApp.Thing.Raft

  @doc "Revokes a token until `expires_at`, in Unix seconds. Retry after an error."
  @spec revoke(String.t(), integer) :: :ok | {:error, term}
  def revoke(id, expires_at) when is_binary(id) and is_integer(expires_at) do
    with {:error, :ends_earlier} <- Raft.command({id, expires_at}, {:revoke, id, expires_at}),
         do: Raft.command({:extend, id, expires_at}, {:extend, id, expires_at})
  end

  @doc "Whether a token is revoked. It raises without a majority, so that none passes unchecked."
  @spec revoked?(String.t()) :: boolean
  def revoked?(id) when is_binary(id) do
    {:ok, revoked?} = Raft.query(:read, [id])
    revoked?
  end

  @doc "Forgets tokens that expired over an hour ago. Call it daily."
  @spec clean() :: :ok | {:error, term}
  def clean do
    command = {:clean, System.os_time(:second) - 3_600}
    Raft.command(command, command)
  end

  # Called by `MyApp.Thing.Machine` on each member, so these must be deterministic.

  @doc false
  @spec new() :: map
  def new, do: %{}

  # A restart replays the log, and refusing a logged command stops the group. So once deployed, put
  # a new rule in the calling function, or in a new command if it needs the state.
  @doc false
  @spec change(tuple, integer, map) :: {map, :ok | {:error, :ends_earlier}}
  def change({:revoke, id, expires_at}, _now, ids) do
    ids = Map.put_new(ids, id, expires_at)
    {ids, if(ids[id] < expires_at, do: {:error, :ends_earlier}, else: :ok)}
  end

  def change({:extend, id, expires_at}, _now, ids),
    do: {Map.update(ids, id, expires_at, &max(&1, expires_at)), :ok}

  def change({:clean, before}, _now, ids), do: {Map.reject(ids, &(elem(&1, 1) < before)), :ok}

  @doc false
  @spec read(String.t(), map) :: boolean
  def read(id, ids), do: Map.has_key?(ids, id)
end
