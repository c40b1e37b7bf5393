defmodule StockTest do
  use ExUnit.Case
  alias Shop.{Item, Repo}
  setup do: Ecto.Adapters.SQL.Sandbox.checkout(Repo)

  test "restocking adds one" do
    item = Repo.insert!(%Item{stock: 1})
    assert :ok = Shop.Stock.restock(item.id)
    assert Repo.reload!(item).stock == 2
  end
end
