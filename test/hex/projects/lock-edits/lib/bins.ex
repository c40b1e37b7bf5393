defmodule Shop.Bin do
  use Ecto.Schema

  schema "bins" do
    field(:stock, :integer)
    field(:batch, :integer)
  end

  def changeset(bin, changes) do
    bin
    |> Ecto.Changeset.change(changes)
    |> Ecto.Changeset.check_constraint(:stock, name: :in_stock)
  end
end

defmodule Shop.Bins do
  alias Shop.{Bin, Repo}

  def take(id) do
    bin = Repo.get!(Bin, id)
    Repo.update(Bin.changeset(bin, stock: bin.stock - 1))
  end

  def take_and_find(id, other) do
    bin = Repo.get!(Bin, id)

    with {:ok, _} <- Repo.update(Bin.changeset(bin, stock: bin.stock - 1)) do
      Repo.get!(Bin, other)
    end
  end

  def refill(%Bin{} = bin) do
    Repo.update!(Bin.changeset(bin, stock: bin.stock + bin.batch))
  end
end
