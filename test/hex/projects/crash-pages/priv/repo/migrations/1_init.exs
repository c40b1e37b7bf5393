defmodule Shop.Repo.Migrations.Init do
  use Ecto.Migration

  def up do
    Oban.Migration.up()
    create table(:users), do: add(:password_hash, :string)
    create table(:sessions), do: add(:user_id, references(:users))
    create table(:orders), do: add(:status, :string)
    create table(:invoices), do: add(:order_id, references(:orders))
    create table(:wallets), do: add(:balance, :integer)
    create table(:events), do: add(:key, :string)
    create unique_index(:events, [:key])

    create table(:accounts) do
      add(:email, :string)
      add(:plan, :string)
      add(:customer_id, :string)
    end

    create table(:refunds) do
      add(:wallet_id, references(:wallets))
      add(:amount, :integer)
      add(:status, :string)
    end
  end
end
