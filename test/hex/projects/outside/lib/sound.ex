defmodule Shop.Sound do
  import Ecto.Query
  alias Shop.{Bank, Carrier, Mailer, Once, Order, Receipt, Repo}

  def with_key(id),
    do: Once.checked(id, fn -> Bank.client().charge(5, idempotency_key: "order-#{id}") end)

  def claim_first(id), do: Once.claimed(id, fn -> Mailer.tell("Welcome") end)

  def unique_job(id),
    do: Once.checked(id, fn -> Oban.insert!(Shop.UniqueDigest.new(%{id: id})) end)

  def locked(id) do
    Repo.transaction(fn ->
      order = Repo.one!(from(o in Order, where: o.id == ^id, lock: "FOR UPDATE"))

      unless order.reference do
        {:ok, reference} = Bank.client().charge(5, [])
        Repo.update!(Ecto.Changeset.change(order, reference: reference))
      end
    end)
  end

  def harmless_then_index(id) do
    if Repo.get_by(Receipt, order_id: id) do
      {:error, :exists}
    else
      Bank.client().get_rate("EUR")
      {:ok, _} = Carrier.request(method: :post, url: "/oauth/token")

      {:ok, _} =
        Carrier.request(
          method: :put,
          url: "/v1/orders/#{id}",
          json: %{at: System.unique_integer()}
        )

      %Receipt{order_id: id}
      |> Ecto.Changeset.change()
      |> Ecto.Changeset.unique_constraint(:order_id)
      |> Repo.insert()
    end
  end

  def buy do
    {:ok, reference} = Bank.client().charge(5, [])
    Repo.insert!(%Order{reference: reference})
  end

  def declined(id) do
    Once.checked(id, fn ->
      try do
        Bank.client().charge(5, [])
      rescue
        ArgumentError -> :declined
      end
    end)
  end

  def takes_back(id) do
    with nil <- Repo.get_by(Receipt, order_id: id) do
      {:ok, %{id: customer}} = Bank.client().create_customer(%{order: id})
      Bank.client().delete_customer(customer)
      Repo.insert(%Receipt{order_id: id}, on_conflict: :nothing)
    end
  end

  # No test reaches the refund.
  def compensates(id) do
    with nil <- Repo.get_by(Receipt, order_id: id),
         {:ok, %{id: nil}} <- Repo.insert(%Receipt{order_id: id}, on_conflict: :nothing),
         do: Bank.client().refund(id)
  end
end
