defmodule Shop.Order do
  use Ecto.Schema

  schema "orders" do
    field :status, :string, default: "open"
    field :customer, :string
    field :points, :integer, default: 0
    timestamps()
  end
end

defmodule Shop.Fee do
  use Ecto.Schema

  schema "fees" do
    field :order_id, :id
    field :key, :string
    timestamps()
  end
end

defmodule Shop.Bank do
  @callback create_customer(map, keyword) :: {:ok, String.t()}
  @callback get_customer(integer) :: {:ok, String.t()}
end

defmodule Shop.Mailer do
  use Swoosh.Mailer, otp_app: :shop

  def notify(id),
    do: deliver(Swoosh.Email.new(to: "ann@example.com", from: "shop@example.com", subject: "Order #{id}"))
end
