defmodule MyApp.Repo.Migrations.CreateThing do
  use Ecto.Migration

  def change do
    create table(:thing, primary_key: false) do
      add :id, :text, primary_key: true
      add :value, :map, null: false
      add :seen_at, :timestamptz, null: false
    end

    # Keeps the entries that a constraint or a column refuses.
    create table(:thing_rejected, primary_key: false) do
      add :id, :binary, primary_key: true
      add :entry, :binary, null: false
      add :reason, :text, null: false
      add :at, :timestamptz, null: false
    end
  end
end
