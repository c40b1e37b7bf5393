defmodule ShopTest do
  use ExUnit.Case, async: true
  alias Shop.{Faulty, Item, Order, Repo, Sound, Stock}

  setup do
    owner = Ecto.Adapters.SQL.Sandbox.start_owner!(Repo)
    on_exit(fn -> Ecto.Adapters.SQL.Sandbox.stop_owner(owner) end)
    until = DateTime.add(DateTime.utc_now(:second), 3601)
    item = Repo.insert!(%Item{name: "Zoë's \"\"\"\n\\ \#{1}", stock: 1, picture: <<0, 255>>, sold_until: until})
    %{id: item.id, order: Repo.insert!(%Order{item_id: item.id, note: "green hat"}).id}
  end

  test "take", %{id: id} do
    Repo.query!("CREATE TABLE drafts (id INTEGER PRIMARY KEY AUTOINCREMENT, text TEXT)")
    Repo.query!("INSERT INTO drafts (text) VALUES ('first')")
    Repo.query!("INSERT INTO phrases VALUES ('hello')")
    assert {:ok, %{stock: 0}} = Stock.take(id)
  end

  test "check_before_lock", %{id: id}, do: assert({:ok, _} = Faulty.check_before_lock(id))
  test "count_in_raw_sql", do: assert(:ok = Faulty.count_in_raw_sql("visits"))
  test "pay_then_enqueue", %{order: order}, do: assert(:ok = Faulty.pay_then_enqueue(order))
  test "immediate", %{id: id}, do: assert({:ok, _} = Sound.immediate(id))
  test "deferred", %{id: id}, do: assert({:ok, _} = Sound.deferred(id))
  test "write_first", %{id: id}, do: assert({:ok, _} = Sound.write_first(id))
  test "plain_rowids", do: assert(:ok = Sound.plain_rowids("hello"))
  test "pay_and_enqueue", %{order: order}, do: assert(:ok = Sound.pay_and_enqueue(order))
  test "search", do: assert(:ok = Sound.search("green"))
end
