defmodule Shop.Repo do
  use AshPostgres.Repo, otp_app: :shop, warn_on_missing_ash_functions?: false
  def min_pg_version, do: %Version{major: 15, minor: 0, patch: 0}
end
