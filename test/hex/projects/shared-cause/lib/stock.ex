defmodule Shop.Stock do
  alias Shop.{Item, Repo}

  def restock(id), do: add(id, 1)
  def sell(id), do: add(id, -1)

  def locked(id, fun) do
    Repo.transact(fn ->
      Repo.query!("SELECT 1 FROM items WHERE id = $1 FOR UPDATE", [id])
      fun.()
    end)
  end

  defp add(id, amount), do: write(Repo.get!(Item, id), amount)

  defp write(item, amount) do
    item |> Ecto.Changeset.change(stock: item.stock + amount) |> Repo.update()
  end
end
