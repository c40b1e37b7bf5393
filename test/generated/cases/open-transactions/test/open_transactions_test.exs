defmodule OpenTransactionsTest do
  use ExUnit.Case

  alias Shop.{Lock, Once, Repo, Revoked}

  defp refused(call), do: assert_raise(ArgumentError, fn -> Repo.transaction(call) end)

  test "a token is not revoked before its commit" do
    refused(fn -> Revoked.revoke("a", 0) end)
    refute Revoked.revoked?("a")
    assert Repo.checkout(fn -> Revoked.revoke("a", 0) end) == :ok
    assert Revoked.revoked?("a")
  end

  test "a lock is not released before the commit" do
    refused(fn -> Lock.run(1, fn -> :ran end) end)
    nested = fn -> Repo.transaction(fn -> Lock.run(1, fn -> :ran end) end) end
    assert Lock.run(1, nested) == {:ok, {:ok, {:ok, :ran}}}
  end

  test "a key is not marked before the commit" do
    refused(fn -> Once.once("a", fn -> {:ok, :first} end) end)
    assert Once.once("a", fn -> Repo.transaction(fn -> :retry end) end) == {:ok, :retry}
  end
end
