defmodule Shop.Purse do
  use Ecto.Schema

  schema "purses" do
    field :balance, :integer
    field :misses, :integer, default: 0
  end
end

defmodule Shop.Purses do
  import Ecto.Query
  alias Shop.{Purse, Repo}

  def spend(%Purse{} = purse, amount), do: if(purse.balance >= amount, do: add(purse.id, balance: -amount), else: {:error, :insufficient})

  def draw(id) do
    if Repo.aggregate(where("tickets", purse_id: ^id), :count) < 7,
      do: Repo.insert_all("tickets", [[purse_id: id, code: Base.encode16(:crypto.strong_rand_bytes(8))]])

    :ok
  end

  def guess(id) do
    purse = Repo.get!(Purse, id)
    Repo.update!(Ecto.Changeset.change(purse, misses: purse.misses + 1))
    {:error, :wrong_pin}
  end

  def spend_locked(id, amount), do: Repo.transaction(fn -> spend(Repo.get!(lock(Purse, "FOR UPDATE"), id), amount) end)

  def guess_counted(id) do
    add(id, misses: 1)
    {:error, :wrong_pin}
  end

  def guess_undone(id), do: Repo.transaction(fn -> Repo.rollback(guess(id)) end)
  def top_up(%Purse{id: id}), do: add(id, balance: 1)

  defp add(id, amounts) do
    Repo.update_all(where(Purse, id: ^id), inc: amounts)
    :ok
  end
end
