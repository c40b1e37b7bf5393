defmodule MyApp.Repo.Migrations.CreateThing do
  use Ecto.Migration

  def change do
    create table(:thing) do
      add :document, :text, null: false
      add :data, :binary, null: false
    end

    create index(:thing, [:document, :id])
  end
end
