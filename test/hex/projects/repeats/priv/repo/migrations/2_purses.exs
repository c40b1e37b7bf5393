defmodule Shop.Repo.Migrations.Purses do
  use Ecto.Migration

  def change do
    create table(:purses) do
      add :balance, :integer, null: false
      add :misses, :integer, default: 0
    end

    create table(:tickets) do
      add :purse_id, references(:purses)
      add :code, :string
    end

    create unique_index(:tickets, [:code])
  end
end
