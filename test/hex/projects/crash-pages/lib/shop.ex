defmodule Shop.User do
  use Ecto.Schema

  schema "users" do
    field(:password_hash, :string)
    has_many(:sessions, Shop.Session)
  end

  def password_changeset(user, new), do: Ecto.Changeset.change(user, password_hash: hash(new))
  def hash(password), do: Base.encode16(:erlang.md5(password))
end

defmodule Shop.Session do
  use Ecto.Schema

  schema "sessions" do
    belongs_to(:user, Shop.User)
  end
end

defmodule Shop.Order do
  use Ecto.Schema

  schema "orders" do
    field(:status, Ecto.Enum, values: [:open, :paid])
  end
end

defmodule Shop.Invoice do
  use Ecto.Schema

  schema "invoices" do
    belongs_to(:order, Shop.Order)
  end
end

defmodule Shop.Wallet do
  use Ecto.Schema

  schema "wallets" do
    field(:balance, :integer)
  end
end

defmodule Shop.Refund do
  use Ecto.Schema

  schema "refunds" do
    field(:amount, :integer)
    field(:status, Ecto.Enum, values: [:open, :paid])
    belongs_to(:wallet, Shop.Wallet)
  end
end

defmodule Shop.Event do
  use Ecto.Schema

  schema "events" do
    field(:key, :string)
  end
end

defmodule Shop.Account do
  use Ecto.Schema

  schema "accounts" do
    field(:email, :string)
    field(:plan, :string)
    field(:customer_id, :string)
  end
end

defmodule Shop.ShipOrder do
  use Oban.Worker

  @impl true
  def perform(_job), do: :ok
end

defmodule Shop.Payments do
  @callback create_customer(map, keyword) :: {:ok, map}
end

defmodule Shop.Helpers do
  def payments, do: Application.fetch_env!(:shop, :payments)

  def check_password(user, password),
    do: if(user.password_hash == Shop.User.hash(password), do: :ok, else: {:error, :password})
end
