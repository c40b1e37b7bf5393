defmodule Shop.Migrations.Counters do
  use Ecto.Migration

  def up do
    execute "CREATE TABLE counters (count INTEGER)"
    execute "INSERT INTO counters VALUES (1)"
  end
end
