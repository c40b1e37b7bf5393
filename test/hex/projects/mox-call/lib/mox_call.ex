defmodule Shop.Invoice do
  use Ecto.Schema

  schema "invoices" do
    field(:paid, :boolean)
  end
end

defmodule Shop.Receipt do
  use Ecto.Schema

  schema "receipts" do
    field(:invoice_id, :integer)
  end
end

defmodule Shop.Bank do
  @callback charge(integer) :: :ok
end

defmodule Shop.Invoices do
  def pay(id) do
    invoice = Shop.Repo.get!(Shop.Invoice, id)

    if invoice.paid do
      {:error, :paid}
    else
      :ok = Application.fetch_env!(:shop, :bank).charge(id)
      Shop.Repo.insert!(%Shop.Receipt{invoice_id: id})
      invoice |> Ecto.Changeset.change(paid: true) |> Shop.Repo.update()
    end
  end
end
