defmodule DraftsTest do
  use ExUnit.Case

  test "a draft is published" do
    :ok = Ecto.Adapters.SQL.Sandbox.checkout(Shop.Repo)
    Shop.Repo.query!("CREATE TABLE posts (text TEXT)")
    Shop.Drafts.save("tea")
    assert Shop.Drafts.publish() == {:ok, ["tea"]}
    assert Shop.Drafts.publish() == {:ok, ["tea", "tea"]}
  end
end
