defmodule PursesTest do
  use ExUnit.Case
  alias Shop.Purses

  setup do
    :ok = Ecto.Adapters.SQL.Sandbox.checkout(Shop.Repo)
    %{purse: Shop.Repo.insert!(%Shop.Purse{balance: 500})}
  end

  test "a limit beyond the bound", %{purse: purse}, do: Purses.spend(purse, 1)
  test "a limit within it", %{purse: purse}, do: Purses.spend(purse, 20)
  test "a refusal", %{purse: purse}, do: Purses.spend(purse, 501)
  test "a limit that no test shows", %{purse: purse}, do: Purses.draw(purse.id)
  test "a lock", %{purse: purse}, do: Purses.spend_locked(purse.id, 200)
  test "no limit", %{purse: purse}, do: Purses.top_up(purse)
  test "a counted error", %{purse: purse}, do: Purses.guess(purse.id)
  test "an error that the database counts", %{purse: purse}, do: Purses.guess_counted(purse.id)
  test "an error that is rolled back", %{purse: purse}, do: Purses.guess_undone(purse.id)
end
