defmodule Shop.Repo.Migrations.Init do
  use Ecto.Migration

  def change do
    create table(:orders) do
      add :done, :boolean, default: false
      add :total, :integer, default: 0
    end

    create table(:rentals), do: add(:payment, :string)
    create unique_index(:rentals, [:payment])
  end
end
