defmodule Shop.Repo.Migrations.UniqueEmail do
  use Ecto.Migration

  def change, do: create(unique_index(:members, [:email], name: "members_unique_email_index"))
end
