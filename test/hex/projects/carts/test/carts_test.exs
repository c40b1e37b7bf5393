defmodule CartsTest do
  use ExUnit.Case
  setup do: Ecto.Adapters.SQL.Sandbox.checkout(Shop.Repo)

  test "an owner has one cart" do
    assert {:ok, %{id: id}} = Shop.Carts.open("ann")
    assert {:ok, %{id: ^id}} = Shop.Carts.open("ann")
  end
end
