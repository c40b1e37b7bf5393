defmodule Shop.Team do
  use Ecto.Schema
  schema "teams", do: field(:name, :string)
end

defmodule Shop.User do
  use Ecto.Schema
  @primary_key {:id, :binary_id, autogenerate: true}
  schema "users", do: field(:email, :string)
end

defmodule Shop.Member do
  use Ecto.Schema

  schema "members" do
    field :team_id, :id
    field :user_id, :binary_id
    field :role, :string
  end
end

defmodule Shop.Offer do
  use Ecto.Schema

  schema "offers" do
    field :user_id, :binary_id
    field :code, :string
    field :token_hash, :binary
    field :status, :string
    field :version, :integer, default: 1
  end
end

defmodule Shop.Room do
  use Ecto.Schema

  schema "rooms" do
    field :team_id, :id
    field :slug, :string
  end
end

defmodule Shop.Seat do
  use Ecto.Schema

  schema "seats" do
    field :team_id, :id
    field :user_id, :binary_id
  end
end

defmodule Shop.Page do
  use Ecto.Schema
  schema "pages", do: field(:slug, :string)
end
