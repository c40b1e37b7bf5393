defmodule MyApp.Repo.Migrations.CreateThing do
  use Ecto.Migration

  def change do
    create table(:thing, primary_key: false) do
      add :id, :uuid, primary_key: true
      add :at, :timestamptz, null: false
      add :data, :map, null: false
    end

    # A small index that is enough for time ranges, because rows arrive in time order.
    create index(:thing, [:at], using: "brin")

    # Keeps the entries that a constraint or a column refuses.
    create table(:thing_rejected, primary_key: false) do
      add :id, :binary, primary_key: true
      add :entry, :binary, null: false
      add :reason, :text, null: false
      add :at, :timestamptz, null: false
    end
  end
end
