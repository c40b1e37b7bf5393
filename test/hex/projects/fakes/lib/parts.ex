defmodule Shop.Order do
  use Ecto.Schema

  schema "orders" do
    field :done, :boolean, default: false
    field :total, :integer, default: 0
  end
end

defmodule Shop.Bank do
  @callback payment(String.t()) :: {:ok, map} | {:error, :unknown}
  @callback charge(integer) :: {:ok, String.t()}
  @callback charge_once(integer) :: :ok | {:error, :duplicate}
  @callback pay_out(integer, String.t()) :: :ok
  @callback refund(String.t()) :: :ok
end

defmodule Shop.Carrier.Sandbox do
  def ship(id) do
    send(self(), {:shipped, id})
    :ok
  end
end

defmodule Shop.Once do
  import Ecto.Query
  alias Shop.{Order, Repo}

  def checked(id, act) do
    order = Repo.get!(Order, id)

    unless order.done do
      act.()
      Repo.update!(Ecto.Changeset.change(order, done: true))
    end

    :ok
  end

  def claimed(id, act) do
    {count, _} = Repo.update_all(from(o in Order, where: o.id == ^id and not o.done), set: [done: true])
    if count == 1, do: act.()
    :ok
  end
end
