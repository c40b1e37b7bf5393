defmodule Shop.Repo.Migrations.Seed do
  use Ecto.Migration
  def up, do: execute("INSERT INTO items (stock) VALUES (0)")
end
