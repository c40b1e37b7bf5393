defmodule Shop.Tills do
  def add(amount) do
    order = Shop.Repo.get!(Shop.Order, Process.get({__MODULE__, :till}))
    order |> Ecto.Changeset.change(total: order.total + amount) |> Shop.Repo.update()
  end
end
