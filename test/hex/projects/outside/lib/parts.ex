defmodule Shop.Order do
  use Ecto.Schema

  schema "orders" do
    field :done, :boolean, default: false
    field :reference, :string
    field :total, :integer, default: 0
  end
end

defmodule Shop.Receipt do
  use Ecto.Schema

  schema "receipts" do
    field :order_id, :integer
    field :reference, :string
  end
end

defmodule Shop.Bank do
  @callback create_customer(map) :: {:ok, map} | {:error, term}
  @callback find_customer(integer) :: {:ok, map} | {:error, :not_found}
  @callback delete_customer(String.t()) :: :ok
  @callback charge(integer, keyword) :: {:ok, String.t()} | {:error, term}
  @callback refund(integer) :: :ok
  @callback get_rate(String.t()) :: integer

  def client, do: Application.fetch_env!(:shop, :bank)[:client]
end

defmodule Shop.Teller do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def init(nil), do: {:ok, nil}
  def handle_call({:refund, id}, _, nil), do: {:reply, Shop.Bank.client().refund(id), nil}
end

defmodule Shop.Carrier do
  def request(options), do: Req.request(options ++ [retry: false] ++ Application.fetch_env!(:shop, :carrier))
end

defmodule Shop.Mailer do
  use Swoosh.Mailer, otp_app: :shop

  def tell(subject),
    do: deliver(Swoosh.Email.new(from: "shop@example.com", to: "ann@example.com", subject: subject))
end

defmodule Shop.Digest do
  use Oban.Worker
  def perform(_job), do: :ok
end

defmodule Shop.UniqueDigest do
  use Oban.Worker, unique: [period: 60]
  def perform(_job), do: :ok
end

defmodule Shop.Once do
  import Ecto.Query
  alias Shop.{Order, Repo}

  def checked(id, act) do
    order = Repo.get!(Order, id)

    unless order.done do
      act.()
      finish(order)
    end

    :ok
  end

  def finish(order), do: Repo.update!(Ecto.Changeset.change(order, done: true))

  def claimed(id, act) do
    {count, _} = Repo.update_all(from(o in Order, where: o.id == ^id and not o.done), set: [done: true])
    if count == 1, do: act.()
    :ok
  end
end
