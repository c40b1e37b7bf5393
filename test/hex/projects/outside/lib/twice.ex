defmodule Shop.Twice do
  alias Shop.{Bank, Carrier, Mailer, Once, Order, Repo}

  def customer(%Order{reference: nil} = order) do
    {:ok, %{id: id}} = Bank.client().create_customer(%{order: order.id})
    order |> Ecto.Changeset.change(reference: id) |> Repo.update()
  end

  def customer(order), do: {:ok, order}

  def find_or_create(id) do
    order = Repo.get!(Order, id)

    with {:error, :not_found} <- Bank.client().find_customer(order.id),
         do: Bank.client().create_customer(%{order: order.id})
  end

  def charge_in_task(id) do
    order = Repo.get!(Order, id)

    unless order.done do
      total = Bank.client().get_rate("EUR") + Bank.client().get_rate("USD")
      {:ok, _} = Task.await(Task.async(fn -> Bank.client().charge(total, []) end))
      Once.finish(order)
    end

    :ok
  end

  def refund_in_server(id) do
    order = Repo.get!(Order, id)

    unless order.done do
      :ok = GenServer.call(Shop.Teller, {:refund, id})
      Once.finish(order)
    end

    :ok
  end

  def ship(id) do
    order = Repo.get!(Order, id)

    unless order.done do
      options = [method: :post, url: "/v1/orders/#{id}/labels", json: %{kg: 2}]
      {:error, %Req.TransportError{reason: :econnrefused}} = Carrier.request(options)
      {:ok, %{status: 201, body: %{"id" => _}}} = Carrier.request(options)
      Once.finish(order)
    end

    :ok
  end

  def remind(id) do
    order = Repo.get!(Order, id)

    unless order.done do
      Mailer.tell("Your code is 493817")
      Once.finish(order)
    end

    :ok
  end

  def digest(id) do
    order = Repo.get!(Order, id)

    unless order.done do
      Oban.insert!(Shop.Digest.new(%{id: id}))
      Once.finish(order)
    end

    :ok
  end
end
