defmodule Shop.Stock do
  alias Shop.{Item, Repo}

  def take(id), do: Repo.transact(fn -> decrement(Repo.get!(Item, id)) end, mode: :immediate)

  defp decrement(item) do
    if DateTime.before?(DateTime.utc_now(), item.sold_until),
      do: Repo.update(Ecto.Changeset.change(item, stock: item.stock - 1)),
      else: raise("the sale is over")
  end
end
