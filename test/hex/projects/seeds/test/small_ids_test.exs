defmodule SmallIdsTest do
  use ExUnit.Case
  alias Ecto.Adapters.SQL.Sandbox

  setup_all do
    5 = Sandbox.unboxed_run(Shop.Repo, fn -> Shop.item(0) end)
    :ok
  end

  setup do: Sandbox.checkout(Shop.Repo)

  test "the next item" do
    Shop.item(1)
    assert :ok = Shop.Stock.restock(6)
  end
end
