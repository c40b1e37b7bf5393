defmodule Shop.Twice do
  alias Shop.{Bank, Carrier, Mailer, Once, Order, Repo}

  def customer(%Order{reference: nil} = order) do
    {:ok, %{id: id}} = Bank.client().create_customer(%{order: order.id, api_key: "hunter2hunter2"})
    order |> Ecto.Changeset.change(reference: id) |> Repo.update()
  end

  def customer(order), do: {:ok, order}

  def charge_in_task(id) do
    Once.checked(id, fn ->
      total = Bank.client().get_rate("EUR") + Bank.client().get_rate("USD")
      {:ok, _} = Task.await(Task.async(fn -> Bank.client().charge(total, []) end))
    end)
  end

  def refund_in_server(id), do: Once.checked(id, fn -> GenServer.call(Shop.Teller, {:refund, id}) end)

  def ship(id) do
    Once.checked(id, fn ->
      post = fn -> Carrier.request(method: :post, url: "/v1/orders/#{id}/labels", json: %{kg: 2}) end
      {:error, %Req.TransportError{reason: :econnrefused}} = post.()
      {:ok, %{status: 201, body: %{"id" => _}}} = post.()
    end)
  end

  def remind(id), do: Once.checked(id, fn -> Mailer.tell("Your code is 493817") end)
  def digest(id), do: Once.checked(id, fn -> Oban.insert!(Shop.Digest.new(%{id: id})) end)
end
