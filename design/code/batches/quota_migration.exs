defmodule MyApp.Repo.Migrations.CreateThing do
  use Ecto.Migration

  def change do
    create table(:thing, primary_key: false) do
      add :period, :bigint, primary_key: true
      add :client, :text, primary_key: true
      add :used, :bigint, null: false
    end

    # One row for each start of a node's buffer. It keeps a retry from counting twice.
    create table(:thing_writers, primary_key: false) do
      add :id, :text, primary_key: true
      add :previous, :bigint, null: false
      add :highest, :bigint, null: false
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
