defmodule Shop.Tenants do
  import Ecto.Query
  alias Shop.{Item, Repo}

  # What Triplex.create/1 or Ash's manage_tenant does: a schema for each tenant, made while the application runs.
  def create(name) do
    Repo.query!("CREATE SCHEMA IF NOT EXISTS #{name}")

    Repo.query!(
      "CREATE TABLE IF NOT EXISTS #{name}.items (id bigserial PRIMARY KEY, stock integer)"
    )

    name
  end

  def item(prefix), do: Repo.insert!(%Item{stock: 0}, prefix: prefix).id

  # A lost update.
  def restock(prefix, id) do
    item = Repo.get!(Item, id, prefix: prefix)
    Repo.update_all(where(Item, id: ^id), [set: [stock: item.stock + 1]], prefix: prefix)
    :ok
  end
end
