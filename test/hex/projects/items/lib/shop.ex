defmodule Shop.Item do
  use Ecto.Schema

  schema "items" do
    field(:stock, :integer)
  end
end

defmodule Shop do
  import Ecto.Query
  alias Shop.{Item, Repo}
  def item(stock), do: Repo.insert!(%Item{stock: stock}).id

  def buy(id) do
    if Repo.get!(Item, id).stock > 0 do
      Repo.update_all(where(Item, id: ^id), inc: [stock: -1])
      :ok
    else
      {:error, :sold_out}
    end
  end
end
