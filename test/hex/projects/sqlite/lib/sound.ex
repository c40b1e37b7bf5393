defmodule Shop.Sound do
  import Ecto.Query
  alias Shop.{Item, Order, Receipt, Repo}

  def immediate(id), do: Repo.transaction(fn -> decrement(id) end, mode: :immediate)

  # The second call gets SQLITE_BUSY, and leaves no trace.
  def deferred(id), do: Repo.transaction(fn -> decrement(id) end)

  # The second call waits at its first statement.
  def write_first(id) do
    Repo.transaction(fn ->
      Repo.insert!(%Order{item_id: id, note: "blue shoes"})
      decrement(id)
    end)
  end

  defp decrement(id) do
    item = Repo.get!(Item, id)
    Repo.update!(Ecto.Changeset.change(item, stock: item.stock - 1))
  end

  def plain_rowids(text) do
    %{rows: [[id]]} = Repo.query!("INSERT INTO topics (text) VALUES (?) RETURNING id", [text])
    Repo.query!("INSERT INTO replies (topic_id) VALUES (?)", [id])
    Repo.query!("INSERT INTO phrases VALUES (?)", [text])
    :ok
  end

  def pay_and_enqueue(id) do
    Repo.transaction(fn ->
      with {1, _} <- Repo.update_all(where(Order, id: ^id, paid: false), set: [paid: true]),
           do: Oban.insert!(Receipt.new(%{order: id}))
    end)

    :ok
  end

  # It raises unless the index has just the rows of the table.
  def search(word) do
    %{rows: [[row]]} = Repo.query!("SELECT rowid FROM notes WHERE notes MATCH ?", [word])
    %{num_rows: 1} = Repo.query!("UPDATE orders SET note = note || '!' WHERE rowid = ? RETURNING 1", [row])
    :ok
  end
end
