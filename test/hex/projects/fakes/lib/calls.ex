defmodule Shop.Twice do
  import Shop.Once
  alias Shop.Repo

  def charge(id), do: checked(id, fn -> bank().charge(id) end)
  def ship(id), do: checked(id, fn -> Application.fetch_env!(:shop, :carrier).ship(id) end)

  def text(id) do
    {sender, options} = Application.fetch_env!(:shop, :sms)
    checked(id, fn -> sender.send_text(id, options) end)
  end

  def print(id, printer, server), do: checked(id, fn -> printer.print(server, id) end)
  def cancel(id), do: claimed(id, fn -> bank().charge(id) end)

  def rent(payment) do
    {:ok, _} = bank().payment(payment)

    case Repo.query!("SELECT 1 FROM rentals WHERE payment = $1", [payment]).rows do
      [_] -> :ok
      [] -> with {0, _} <- Repo.insert_all("rentals", [[payment: payment]], on_conflict: :nothing), do: bank().refund(payment)
    end

    :ok
  end

  defp bank, do: Application.fetch_env!(:shop, :bank)
end

defmodule Shop.Sound do
  import Shop.Once
  alias Shop.{Order, Repo}

  def guarded(id), do: checked(id, fn -> bank().charge_once(id) end)
  def keyed(id), do: checked(id, fn -> bank().pay_out(5, "order-#{id}") end)
  def looked_up(id), do: checked(id, fn -> bank().payment("p1") end)
  def taxed(id), do: checked(id, fn -> Application.fetch_env!(:shop, :tax).due(id) end)

  def locked(id) do
    lock = Application.fetch_env!(:shop, :lock)

    with :ok <- lock.acquire(id) do
      order = Repo.get!(Order, id)
      Repo.update!(Ecto.Changeset.change(order, total: order.total + 1))
      lock.give_up(id)
    end
  end

  defp bank, do: Application.fetch_env!(:shop, :bank)
end
