# Fails with: both calls succeed
defmodule Proofs.Part do
  use Ecto.Schema

  schema "parts" do
    field :stock, :integer
  end
end

defmodule Proofs.Parts do
  alias Proofs.{Part, Repo}

  def take(id, amount) do
    part = Repo.get!(Part, id)

    if part.stock >= amount do
      part |> Ecto.Changeset.change(stock: part.stock - amount) |> Repo.update()
    else
      {:error, :sold_out}
    end
  end
end
