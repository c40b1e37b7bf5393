# Fails with: accounts.balance
defmodule Proofs.Account do
  use Ecto.Schema

  schema "accounts" do
    field :balance, :integer
  end
end

defmodule Proofs.Accounts do
  alias Proofs.{Account, Repo}

  def deposit(id, amount) do
    account = Repo.get!(Account, id)

    account
    |> Ecto.Changeset.change(balance: account.balance + amount)
    |> Repo.update()
  end
end
