defmodule GiftsTest do
  use ExUnit.Case
  alias Shop.{Gifts, Item, Repo}
  setup do: Ecto.Adapters.SQL.Sandbox.checkout(Repo)

  test "a gift leaves the stock" do
    assert {:ok, %{stock: 4}} = Gifts.take(Repo.insert!(%Item{stock: 5}).id)
  end

  test "a welcome needs no gift" do
    assert {:ok, :welcome} = Gifts.welcome(Repo.insert!(%Item{stock: 0}).id)
  end
end
