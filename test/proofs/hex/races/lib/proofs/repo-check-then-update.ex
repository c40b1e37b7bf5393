# Fails with: wallets.credits
defmodule Proofs.Order do
  use Ecto.Schema

  schema "orders" do
    field :status, :string
    field :wallet_id, :integer
  end
end

defmodule Proofs.Wallet do
  use Ecto.Schema

  schema "wallets" do
    field :credits, :integer
  end
end

defmodule Proofs.Orders do
  import Ecto.Query

  alias Proofs.{Order, Repo, Wallet}

  def refund(id) do
    order = Repo.get!(Order, id)

    if order.status == "paid" do
      Repo.update_all(from(w in Wallet, where: w.id == ^order.wallet_id), inc: [credits: 10])
      order |> Ecto.Changeset.change(status: "refunded") |> Repo.update()
    else
      {:error, :not_paid}
    end
  end
end
