defmodule MyApp.Thing do
  @moduledoc """
  The ids (`jti`) of revoked tokens, in Postgres. Check the signature and the expiry first.
  """

  alias MyApp.Repo

  @revoke """
  INSERT INTO "thing" AS t VALUES ($1, to_timestamp($2))
  ON CONFLICT (id) DO UPDATE SET expires_at = greatest(t.expires_at, excluded.expires_at)
  """
  @revoked ~s|SELECT 1 FROM "thing" WHERE id = $1|
  # The extra hour covers nodes whose clocks are behind.
  @clean ~s|DELETE FROM "thing" WHERE expires_at < now() - interval '1 hour'|

  @doc "Revokes a token. `expires_at` is its `exp`, in Unix seconds."
  @spec revoke(String.t(), integer) :: :ok
  def revoke(id, expires_at) when is_binary(id) and is_integer(expires_at) do
    Repo.query!(@revoke, [id, expires_at / 1])
    :ok
  end

  @doc "Whether a token is revoked. It raises without Postgres, so that no token passes unchecked."
  @spec revoked?(String.t()) :: boolean
  def revoked?(id) when is_binary(id), do: Repo.query!(@revoked, [id]).rows != []

  @doc "Forgets expired tokens, and returns their number. Call it daily."
  @spec clean() :: non_neg_integer
  def clean, do: Repo.query!(@clean, [], timeout: :timer.hours(1)).num_rows
end
