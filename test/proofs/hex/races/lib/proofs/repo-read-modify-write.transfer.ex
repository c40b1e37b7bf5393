# Fails with: purses.coins
defmodule Proofs.Purse do
  use Ecto.Schema

  schema "purses" do
    field :coins, :integer
  end
end

defmodule Proofs.Purses do
  import Ecto.Changeset
  alias Proofs.{Purse, Repo}

  def transfer(from_id, to_id, amount) do
    Repo.transaction(fn ->
      from = Repo.get!(Purse, from_id)
      to = Repo.get!(Purse, to_id)

      if from.coins < amount, do: Repo.rollback(:too_few)

      Repo.update!(change(from, coins: from.coins - amount))
      Repo.update!(change(to, coins: to.coins + amount))
      :done
    end)
  end
end
