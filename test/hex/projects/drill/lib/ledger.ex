defmodule Shop.Ledger do
  import Ecto.Query
  alias Shop.{Item, Repo}

  def add(i), do: Repo.insert(%Item{stock: i})
  def all, do: Repo.all(from(item in Item, select: item.stock, order_by: item.stock))
end
