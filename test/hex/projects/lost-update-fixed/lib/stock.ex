defmodule Shop.Stock do
  import Ecto.Query
  alias Shop.{Item, Repo}

  def restock(id) do
    Repo.transaction(fn ->
      item = Repo.get!(lock(Item, "FOR UPDATE"), id)
      item |> Ecto.Changeset.change(stock: item.stock + 1) |> Repo.update!()
    end)

    :ok
  end
end
