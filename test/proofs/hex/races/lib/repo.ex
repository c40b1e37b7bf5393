defmodule Proofs.Repo do
  use Ecto.Repo, otp_app: :proofs, adapter: Ecto.Adapters.Postgres
end
