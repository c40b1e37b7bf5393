defmodule SmallIdsTest do
  use ExUnit.Case
  setup do: Ecto.Adapters.SQL.Sandbox.checkout(Shop.Repo)

  test "the first item" do
    Shop.Repo.insert!(%Shop.Item{stock: 2, sold_until: ~U[2999-01-01 00:00:00Z]})
    assert {:ok, _} = Shop.Stock.take(1)
  end
end
