defmodule Shop.Stock do
  alias Shop.{Item, Repo}

  def restock(id) do
    item = Repo.get!(Item, id)
    item |> Ecto.Changeset.change(stock: item.stock + 1) |> Repo.update!()
    :ok
  end
end
