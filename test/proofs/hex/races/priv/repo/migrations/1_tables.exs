defmodule Proofs.Repo.Migrations.Tables do
  use Ecto.Migration

  def change do
    create table(:accounts), do: add(:balance, :integer)
    create table(:parts), do: add(:stock, :integer)
    create table(:wallets), do: add(:credits, :integer)
    create table(:lockers), do: add(:visitor_id, :integer)
    create table(:plans), do: add(:seats, :integer)
    create table(:purses), do: add(:coins, :integer)
    create table(:profiles), do: add(:settings, :map)
    create table(:tags), do: add(:name, :string)
    create unique_index(:tags, [:name])

    create table(:prizes, primary_key: false) do
      add :code, :string, primary_key: true
      add :stock, :integer
    end

    create table(:orders) do
      add :status, :string
      add :wallet_id, references(:wallets)
    end
  end
end
