defmodule Shop.Faulty do
  import Ecto.Query
  alias Shop.{Item, Order, Receipt, Repo}

  def check_before_lock(id) do
    if Repo.get!(Item, id).stock > 0,
      do: Repo.transaction(fn -> sell(id) end, mode: :immediate),
      else: {:error, :sold_out}
  end

  defp sell(id) do
    Repo.update_all(where(Item, id: ^id), inc: [stock: -1])
    Repo.insert!(%Order{item_id: id, note: "red shoes"})
  end

  def count_in_raw_sql(name) do
    %{rows: [[count]]} = Repo.query!("SELECT coalesce(max(count), 0) FROM counts WHERE name = ?", [name])
    Repo.query!("INSERT OR REPLACE INTO counts VALUES (?, ?)", [name, count + 1])
    :ok
  end

  def pay_then_enqueue(id) do
    with {1, _} <- Repo.update_all(where(Order, id: ^id, paid: false), set: [paid: true]),
         do: Oban.insert!(Receipt.new(%{order: id}))

    :ok
  end
end
