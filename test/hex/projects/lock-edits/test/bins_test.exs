defmodule Shop.BinsTest do
  use ExUnit.Case
  alias Shop.{Bin, Bins, Repo}

  defp connect, do: Ecto.Adapters.SQL.Sandbox.checkout(Repo, sandbox: false)

  setup do: connect()

  test "two checkouts that have inserted their lines both commit" do
    bin = Repo.insert!(%Bin{stock: 5})
    test = self()

    checkout = fn ->
      connect()

      Repo.transaction(fn ->
        Repo.insert_all("lines", [[bin_id: bin.id]])
        send(test, :inserted)
        receive do: (:go -> Bins.take(bin.id))
      end)
    end

    tasks = [Task.async(checkout), Task.async(checkout)]
    for _ <- tasks, do: assert_receive(:inserted, 30_000)
    for task <- tasks, do: send(task.pid, :go)
    assert [ok: {:ok, _}, ok: {:ok, _}] = Task.await_many(tasks, 30_000)
    assert Repo.reload!(bin).stock == 3
  end

  test "a write is kept after a raise, also in a caller's transaction" do
    bin = Repo.insert!(%Bin{stock: 5})
    miss = fn -> assert_raise Ecto.NoResultsError, fn -> Bins.take_and_find(bin.id, -1) end end
    miss.()
    assert {:ok, _} = Repo.transaction(miss)
    assert Repo.reload!(bin).stock == 3
  end

  test "a violated constraint still returns its changeset" do
    bin = Repo.insert!(%Bin{stock: 0})
    assert {:error, %Ecto.Changeset{}} = Bins.take(bin.id)
    assert {:error, %Ecto.Changeset{}} = Bins.take_and_find(bin.id, bin.id)
  end

  test "only the stock is reloaded, from the struct's own table" do
    bin =
      Repo.insert!(Ecto.put_meta(%Bin{stock: 1, batch: 2}, source: "old_bins", prefix: "attic"))

    Repo.update!(Bin.changeset(bin, stock: 10, batch: 50))
    assert Bins.refill(bin).stock == 12
  end
end
