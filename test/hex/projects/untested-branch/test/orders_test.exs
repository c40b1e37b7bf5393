defmodule Shop.OrdersTest do
  use ExUnit.Case
  setup do: Ecto.Adapters.SQL.Sandbox.checkout(Shop.Repo)

  test "takes a share" do
    assert {:ok, _} = Shop.Orders.take(Shop.Repo.insert!(%Shop.Item{stock: 40}).id, 2)
  end

  test "audits a large amount, in the sandbox only" do
    assert Shop.Audit.check(Shop.Repo.insert!(%Shop.Item{stock: 40}), 200)
  end
end
