defmodule Shop.Repo.Migrations.SingleCalls do
  use Ecto.Migration

  def change do
    create table(:notices), do: add(:text, :string)
    create table(:turns), do: add(:at, :integer)

    create table(:lines) do
      add :offer_id, references(:offers)
      add :page_id, references(:pages)
      add :packed, :boolean
    end

    create table(:redemptions) do
      add :offer_id, references(:offers)
      add :user_id, references(:users, type: :uuid)
    end

    create unique_index(:lines, [:page_id, :offer_id])
    create unique_index(:redemptions, [:offer_id, :user_id])
    create unique_index(:users, ["lower(email)"])
  end
end
