defmodule Shop.Repo do
  use AshPostgres.Repo, otp_app: :shop

  def min_pg_version, do: %Version{major: 15, minor: 0, patch: 0}
  def installed_extensions, do: ["ash-functions"]
end
