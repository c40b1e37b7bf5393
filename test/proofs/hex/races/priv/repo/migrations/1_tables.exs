defmodule Proofs.Repo.Migrations.Tables do
  use Ecto.Migration

  def change do
    create table(:accounts), do: add(:balance, :integer)
    create table(:parts), do: add(:stock, :integer)
    create table(:wallets), do: add(:credits, :integer)
    create table(:lockers), do: add(:visitor_id, :integer)
    create table(:plans), do: add(:seats, :integer)
    create table(:tags), do: add(:name, :string)
    create unique_index(:tags, [:name])

    create table(:orders) do
      add :status, :string
      add :wallet_id, references(:wallets)
    end
  end
end
