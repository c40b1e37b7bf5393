defmodule Shop.Stock do
  alias Shop.{Item, Repo}

  def take(id) do
    item = Repo.get!(Item, id)

    if DateTime.before?(DateTime.utc_now(), item.sold_until),
      do: Repo.update(Ecto.Changeset.change(item, stock: item.stock - 1)),
      else: raise("the sale is over")
  end
end
