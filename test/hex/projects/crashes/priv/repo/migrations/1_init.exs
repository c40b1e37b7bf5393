defmodule Shop.Repo.Migrations.Init do
  use Ecto.Migration

  def up do
    Oban.Migration.up()

    create table(:orders) do
      add :status, :string
      add :customer, :string
      add :points, :integer
      timestamps()
    end

    create table(:fees) do
      add :order_id, references(:orders)
      add :key, :string
      timestamps()
    end

    create unique_index(:fees, [:key])
  end
end
