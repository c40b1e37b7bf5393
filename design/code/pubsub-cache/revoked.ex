defmodule MyApp.Thing do
  @moduledoc """
  The ids (`jti`) of revoked tokens, in Postgres, with each check cached on its node. Check the
  signature and the expiry first.
  """

  alias MyApp.Thing.Cache
  alias MyApp.Thing.Store

  @doc "Revokes a token until `expires_at`, in Unix seconds. It raises inside a transaction."
  @spec revoke(String.t(), integer) :: :ok | {:error, term}
  def revoke(id, expires_at) do
    Store.revoke(id, expires_at)
    Cache.invalidate(id)
  end

  @doc """
  Whether a token is revoked. A missed broadcast or a running check gives the old answer. Once that
  has expired, it raises without Postgres, so that no token passes unchecked.
  """
  @spec revoked?(String.t()) :: boolean
  def revoked?(id) when is_binary(id), do: Cache.get(id, &Store.revoked?/1)

  @doc "Forgets expired tokens, and returns their number. Call it daily."
  @spec clean() :: non_neg_integer
  defdelegate clean, to: Store
end
