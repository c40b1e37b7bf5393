defmodule Shop.Orders do
  alias Shop.{Audit, Item, Repo}

  def take(id, amount) do
    item = Repo.get!(Item, id)
    Audit.check(item, amount)
    item |> Ecto.Changeset.change(stock: div(item.stock, amount)) |> Repo.update()
  end
end
