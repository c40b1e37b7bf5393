defmodule Shop.Repo.Migrations.Init do
  use Ecto.Migration

  def change do
    create table(:teams), do: add(:name, :string)

    create table(:users, primary_key: false) do
      add :id, :uuid, primary_key: true
      add :email, :string
    end

    create table(:members) do
      add :team_id, references(:teams)
      add :user_id, references(:users, type: :uuid)
      add :role, :string
    end

    create table(:offers) do
      add :user_id, references(:users, type: :uuid)
      add :code, :string
      add :token_hash, :binary
      add :status, :string
      add :version, :integer, default: 1
    end

    create table(:rooms) do
      add :team_id, references(:teams)
      add :slug, :string
    end

    create table(:seats) do
      add :team_id, references(:teams)
      add :user_id, references(:users, type: :uuid)
    end

    create table(:pages), do: add(:slug, :string)

    create unique_index(:members, [:team_id, :user_id])
    create unique_index(:seats, [:team_id, :user_id])
    create unique_index(:rooms, [:slug])
    create unique_index(:pages, [:slug])
  end
end
