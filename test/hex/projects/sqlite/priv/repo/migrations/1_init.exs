defmodule Shop.Repo.Migrations.Init do
  use Ecto.Migration

  def up do
    Oban.Migration.up()

    create table(:items) do
      add :name, :string
      add :stock, :integer
      add :listed, :boolean
      add :picture, :binary
      add :sold_until, :utc_datetime
      timestamps()
    end

    create table(:orders, primary_key: false) do
      add :id, :binary_id, primary_key: true
      add :item_id, references(:items), null: false
      add :note, :string
      add :paid, :boolean
    end

    execute "CREATE TABLE counts (name TEXT PRIMARY KEY, count INTEGER) WITHOUT ROWID"
    execute "INSERT INTO counts VALUES ('orders', 0)"
    execute "CREATE TABLE topics (id INTEGER PRIMARY KEY, text TEXT, size AS (length(text)))"
    execute "CREATE TABLE replies (id INTEGER PRIMARY KEY, topic_id INTEGER REFERENCES topics)"
    execute "CREATE VIRTUAL TABLE phrases USING fts5(text)"
    execute "CREATE VIRTUAL TABLE notes USING fts5(note, content = 'orders')"

    execute """
    CREATE TRIGGER ordered AFTER INSERT ON orders BEGIN
      INSERT INTO notes (rowid, note) VALUES (new.rowid, new.note);
      UPDATE counts SET count = count + 1 WHERE name = 'orders';
    END
    """
  end
end
