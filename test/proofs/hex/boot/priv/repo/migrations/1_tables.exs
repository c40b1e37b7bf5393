defmodule Proofs.Repo.Migrations.Tables do
  use Ecto.Migration

  def up do
    Oban.Migration.up()
    create table(:visitors), do: add(:node, :string)
  end
end
