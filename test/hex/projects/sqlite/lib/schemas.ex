defmodule Shop.Item do
  use Ecto.Schema

  schema "items" do
    field :name, :string
    field :stock, :integer
    field :listed, :boolean, default: true
    field :picture, :binary
    field :sold_until, :utc_datetime
    timestamps()
  end
end

defmodule Shop.Order do
  use Ecto.Schema

  @primary_key {:id, :binary_id, autogenerate: true}
  schema "orders" do
    field :item_id, :id
    field :note, :string
    field :paid, :boolean, default: false
  end
end

defmodule Shop.Receipt do
  use Oban.Worker

  def perform(_job), do: :ok
end
