# Calls that a crash damages, each beside its fixed twin. A comment marks the line of each finding.
defmodule Shop.Orders do
  import Ecto.Changeset
  alias Ecto.Multi
  alias Shop.{Mailer, Order, Repo}
  alias Shop.Jobs.Notify

  def pay(%Order{status: "open"} = order) do
    Repo.update!(change(order, status: "paid")) # warning race-half-done
    Oban.insert(Notify.new(%{id: order.id}))
  end

  def pay(_order), do: {:error, :paid}

  def pay_atomically(%Order{status: "open"} = order) do
    Multi.new()
    |> Multi.update(:order, change(order, status: "paid"))
    |> Oban.insert(:job, Notify.new(%{id: order.id}))
    |> Repo.transaction()
  end

  def pay_atomically(_order), do: {:error, :paid}

  def ship(%Order{status: "open"} = order) do
    multi = Multi.update(Multi.new(), :order, change(order, status: "shipped"))

    with {:ok, _} <- Repo.transaction(multi) do # warning race-half-done
      Mailer.notify(order.id)
    end
  end

  def ship(_order), do: {:error, :shipped}

  def offer(%Order{status: "open"} = order) do
    Repo.transaction(fn ->
      order = Repo.update!(change(order, status: "offered"))
      Mailer.notify(order.id) # warning race-done-twice
      order
    end)
  end

  def offer(_order), do: {:error, :offered}

  def register(%Order{customer: nil} = order) do
    {:ok, id} = bank().create_customer(%{order: order.id}, []) # warning race-done-twice
    Repo.update(change(order, customer: id))
  end

  def register(order), do: {:ok, order}

  def register_with_key(%Order{customer: nil} = order) do
    {:ok, id} = bank().create_customer(%{order: order.id}, idempotency_key: "order-#{order.id}")
    Repo.update(change(order, customer: id))
  end

  def register_with_key(order), do: {:ok, order}

  def register_with_new_key(%Order{customer: nil} = order) do
    options = [idempotency_key: Ecto.UUID.generate()]
    {:ok, id} = bank().create_customer(%{order: order.id}, options) # warning race-done-twice
    Repo.update(change(order, customer: id))
  end

  def register_with_new_key(order), do: {:ok, order}

  def look_up(%Order{customer: nil} = order) do
    {:ok, id} = bank().get_customer(order.id)
    Repo.update(change(order, customer: id))
  end

  def look_up(order), do: {:ok, order}

  def place do
    order = Repo.insert!(%Order{})
    Oban.insert(Shop.Jobs.Reward.new(%{id: order.id}))
  end

  defp bank, do: Application.fetch_env!(:shop, :bank)
end
