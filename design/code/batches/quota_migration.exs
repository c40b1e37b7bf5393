defmodule MyApp.Repo.Migrations.CreateThing do
  use Ecto.Migration

  def change do
    create table(:thing, primary_key: false) do
      add :period, :bigint, primary_key: true
      add :client, :text, primary_key: true
      add :used, :bigint, null: false
    end
  end
end
