defmodule Shop.Repo.Migrations.Carts do
  use Ecto.Migration

  def change do
    create table(:carts) do
      add :owner, :string
    end

    create index(:carts, [:owner])
  end
end
