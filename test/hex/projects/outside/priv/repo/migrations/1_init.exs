defmodule Shop.Repo.Migrations.Init do
  use Ecto.Migration

  def up do
    Oban.Migration.up()

    create table(:orders) do
      add :done, :boolean, default: false
      add :reference, :string
      add :total, :integer, default: 0
    end

    create table(:receipts) do
      add :order_id, :bigint
      add :reference, :string
    end

    create unique_index(:orders, [:reference])
    create unique_index(:receipts, [:order_id])
  end
end
