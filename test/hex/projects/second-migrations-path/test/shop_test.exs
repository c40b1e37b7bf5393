defmodule ShopTest do
  use ExUnit.Case
  setup do: Ecto.Adapters.SQL.Sandbox.checkout(Shop.Repo)

  test "buy" do
    id = Shop.item(1)
    assert :ok = Shop.buy(id)
    assert {:error, :sold_out} = Shop.buy(id)
  end
end
