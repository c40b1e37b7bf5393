# Fails with: prizes.stock
defmodule Proofs.Prize do
  use Ecto.Schema

  @primary_key {:code, :string, []}
  schema "prizes" do
    field :stock, :integer
  end
end

defmodule Proofs.Prizes do
  alias Ecto.{Changeset, Multi}

  def award(multi, drop) do
    Multi.update(multi, :prize, Changeset.change(drop.prize, stock: drop.prize.stock - 1))
  end

  def draw(code) do
    drop = %{prize: Proofs.Repo.get!(Proofs.Prize, code)}
    with {:ok, _} <- Multi.new() |> award(drop) |> Proofs.Repo.transaction(), do: :ok
  end
end
