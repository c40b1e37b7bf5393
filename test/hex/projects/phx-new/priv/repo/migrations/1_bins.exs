defmodule Shop.Repo.Migrations.Bins do
  use Ecto.Migration

  def change do
    create table(:bins) do
      add :count, :integer
    end
  end
end
