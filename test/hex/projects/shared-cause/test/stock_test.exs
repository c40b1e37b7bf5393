defmodule StockTest do
  use ExUnit.Case
  setup do: Ecto.Adapters.SQL.Sandbox.checkout(Shop.Repo)

  test "restocking adds one" do
    assert {:ok, %{stock: 6}} = Shop.Stock.restock(Shop.item(5))
  end

  test "selling takes one" do
    assert {:ok, %{stock: 4}} = Shop.Stock.sell(Shop.item(5))
  end
end
