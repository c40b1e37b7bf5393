defmodule Shop.BinsTest do
  use Shop.DataCase

  test "restocking adds one, and sends a mail" do
    bin = Repo.insert!(%Shop.Bin{count: 5})
    assert {:ok, _} = Shop.Bins.restock(bin.id)
    assert Repo.reload!(bin).count == 6
    assert_received {:email, %{subject: "Restocked"}}
  end
end
