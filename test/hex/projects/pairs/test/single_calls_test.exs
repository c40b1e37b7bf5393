defmodule SingleCallsTest do
  use ExUnit.Case
  alias Ecto.Adapters.SQL.Sandbox
  alias Shop.{Copies, Line, Offer, Page, Repo, User}

  setup do
    :ok = Sandbox.checkout(Repo)
    Sandbox.mode(Repo, {:shared, self()})
  end

  for name <- [:pack, :pack_locked] do
    test "#{name} with one line" do
      offer = Repo.insert!(%Offer{status: "packing"})
      page = Repo.insert!(%Page{slug: "tea"})
      line = Repo.insert!(%Line{offer_id: offer.id, page_id: page.id})
      assert Copies.unquote(name)(line) == {:ok, :ok}
    end
  end

  test "redeem with one user" do
    Repo.insert!(%Offer{code: "SPRING"})
    assert Copies.redeem(Repo.insert!(%User{email: "ann@example.com"}), "SPRING") == :ok
  end

  for name <- [:waiting, :trying, :checked_out] do
    test "#{name}", do: assert(Shop.Turns.unquote(name)() == :ok)
  end

  for name <- [:to_state, :to_table, :counted, :reloaded, :committed] do
    test "#{name}" do
      Repo.insert_all("notices", [[text: "old"]])
      assert Shop.Notices.unquote(name)()
      :sys.get_state(Shop.Board)
    end
  end
end
