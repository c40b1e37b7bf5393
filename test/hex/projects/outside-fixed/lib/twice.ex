defmodule Shop.Twice do
  alias Shop.{Bank, Carrier, Mailer, Once, Order, Repo}

  def customer(%Order{reference: nil} = order) do
    {:ok, %{id: id}} =
      Bank.client().create_customer(%{order: order.id, idempotency_key: "order-#{order.id}"})

    order |> Ecto.Changeset.change(reference: id) |> Repo.update()
  end

  def customer(order), do: {:ok, order}

  def find_or_create(id) do
    Repo.transaction(fn ->
      Repo.query!("SELECT pg_advisory_xact_lock($1)", [id])

      with {:error, :not_found} <- Bank.client().find_customer(id),
           do: Bank.client().create_customer(%{order: id})
    end)
  end

  def charge_in_task(id) do
    total = Bank.client().get_rate("USD") + Bank.client().get_rate("EUR")
    Once.checked(id, fn -> {:ok, _} = Bank.client().charge(total, idempotency_key: id) end)
  end

  def refund_in_server(id),
    do: Once.claimed(id, fn -> GenServer.call(Shop.Teller, {:refund, id}) end)

  def ship(id) do
    Once.checked(id, fn ->
      options = [
        method: :post,
        url: "/v1/orders/#{id}/labels",
        headers: [{"idempotency-key", "#{id}"}]
      ]

      with {:error, _} <- Carrier.request(options), do: {:ok, _} = Carrier.request(options)
    end)
  end

  def remind(id), do: Once.claimed(id, fn -> Mailer.tell("Your code is 493817") end)
  def digest(id), do: Once.checked(id, fn -> Oban.insert!(Shop.UniqueDigest.new(%{id: id})) end)
end
