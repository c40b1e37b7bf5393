defmodule Shop.Cart do
  use Ecto.Schema

  schema "carts" do
    field(:owner, :string)
  end
end

defmodule Shop.Carts do
  alias Shop.{Cart, Repo}

  def open(owner) do
    case Repo.get_by(Cart, owner: owner) do
      nil -> Repo.insert(%Cart{owner: owner})
      cart -> {:ok, cart}
    end
  end
end
