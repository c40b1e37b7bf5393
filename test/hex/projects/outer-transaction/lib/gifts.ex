defmodule Shop.Gifts do
  alias Shop.{Item, Repo}

  def take(id) do
    item = Repo.get!(Item, id)

    if item.stock > 0 do
      item |> Ecto.Changeset.change(stock: item.stock - 1) |> Repo.update()
    else
      {:error, :sold_out}
    end
  end

  def welcome(id) do
    Repo.transaction(fn ->
      take(id)
      :welcome
    end)
  end

  def welcome_all(ids), do: Enum.map(ids, &welcome/1)
end
