defmodule Shop.Repo.Migrations.Init do
  use Ecto.Migration

  def up do
    Oban.Migration.up()
    create table(:products), do: add(:cents, :integer)
  end
end
