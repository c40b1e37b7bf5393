defmodule SqlOrdinaryUseTest do
  use ExUnit.Case
  import Callers
  alias Shop.{Cart, Chat, Claims, Feed, Files, Latest, Ledger, Numbers, Once, Online, Places}
  alias Shop.{Queue, Quota, Records, Repo, Results, Scores, Seats, Series, Slots, Snowflake}
  alias Shop.{Stock, Tokens, Totals}

  defmodule Order do
    use Shop.Schema
    schema("orders", do: belongs_to(:parent, __MODULE__))
  end

  defp twenty(call),
    do: Task.await_many(for(n <- 1..20, do: Task.async(fn -> call.(n) end)), :infinity)

  defp granted(results), do: Enum.count(results, &(not match?({:error, _}, &1)))

  test "twenty callers get no more than there is" do
    sql("INSERT INTO ledger VALUES ('ann', 5), ('bob', 0)")
    :ok = Records.create(:key, 0)

    for {limit, call} <- [
          {5, &Ledger.transfer(&1, :ann, :bob, 1)},
          {5, &Places.join(:key, &1, 5)},
          {5, &Slots.take(:key, &1, 5)},
          {5, &Queue.take(:key, &1, 5)},
          {5, fn _ -> Quota.check(:key) end},
          {1, &Claims.take(:key, &1, 600)},
          {1, &Records.update(:key, 1, &1)}
        ],
        do: assert(granted(twenty(call)) == limit)
  end

  test "transactions that sort their keys do not deadlock, and lose nothing" do
    for table <- ~w(stock seats), do: sql("INSERT INTO #{table} VALUES ('a', 5), ('b', 5)")

    for {count, call} <- [
          {10, &Stock.reserve(&1, &2, 1)},
          {10, &Seats.reserve(&1, &2, 1, 600)},
          {10, &Places.join(&2, &1, 5)},
          {40, &Totals.add(&2, &1)},
          {40, &Scores.add(:week, &2, &1)},
          {40, &Latest.put(&2, &1, %{n: &1})},
          {40, &Cart.put(:ann, &2, &1)}
        ] do
      results = twenty(&Repo.transaction(fn -> for key <- [:a, :b], do: call.(&1, key) end))
      assert granted(Enum.flat_map(results, fn {:ok, both} -> both end)) == count
    end

    assert Totals.total(:a) == 210
    assert Scores.top(:week, 5) == [{"a", 210}, {"b", 210}]
    assert Latest.fetch(:a) == {%{"n" => 20}, 20}
    assert %{"a" => same, "b" => same} = Cart.items(:ann)
  end

  test "an order of several items is all or nothing, among retries and cancellations" do
    for table <- ~w(stock seats), do: sql("INSERT INTO #{table} VALUES ('x', 9), ('y', 5)")
    left = fn -> sql("SELECT available FROM stock WHERE item IN ('x', 'y') ORDER BY item") end

    order = fn call ->
      Repo.transaction(fn ->
        for item <- [:x, :y], do: with({:error, why} <- call.(item), do: Repo.rollback(why))
      end)
    end

    assert granted(twenty(fn n -> order.(&Stock.reserve(rem(n, 10), &1, 1)) end)) == 10
    assert left.() == [[4], [0]]

    twenty(fn n ->
      order.(&Stock.reserve(rem(n + 1, 10), &1, 1))
      {:ok, _} = order.(&Stock.release(rem(n, 10), &1))
    end)

    assert left.() == [[9], [5]]
    assert order.(&Stock.reserve(1, &1, 1)) == {:error, :released}

    assert granted(twenty(fn n -> order.(&Seats.reserve(n, &1, 1, 600)) end)) == 5
    sql("UPDATE seats_reservations SET held_until = '-infinity' WHERE item = 'y'")
    assert granted(twenty(fn n -> order.(&Seats.buy(n, &1)) end)) == 0
    assert sql("SELECT item FROM seats_reservations WHERE held_until = 'infinity'") == []
  end

  test "a client may be an address as Erlang prints it" do
    client = :inet.ntoa({127, 0, 0, 1})
    assert Quota.check(client) == :ok
    for slots <- [Slots, Queue], do: assert(slots.take(client, 1, 1) == {:ok, :taken})

    for list <- [["ab", "c"], [1, "ab"]] do
      assert_raise ArgumentError, fn -> Quota.check(list) end
      for slots <- [Slots, Queue], do: assert_raise(ArgumentError, fn -> slots.take(list, 1, 1) end)
    end
  end

  test "twenty callers share one result" do
    assert [_] = Enum.uniq(twenty(&Results.fetch(:key, fn -> &1 end)))
    assert [{:ok, _}] = Enum.uniq(twenty(&Once.once("key", "body", fn -> {:ok, &1} end)))
    assert {Results.clean(), Once.clean()} == {0, 0}
  end

  test "an item that is still being inserted is not reserved without its lock" do
    # The table lock would stop the buyer between the item's lock and the reservation.
    insert = fn ->
      sql("INSERT INTO seats VALUES ('new', 1)")
      sql("LOCK seats_reservations")
    end

    assert {_, {:error, :sold_out}} = overlap(insert, fn -> Seats.reserve(1, :new, 1, 600) end)
    assert Seats.buy(1, :unknown) == {:error, :over}
  end

  test "a claim that waited for its predecessor gets its whole time" do
    {:ok, fence} = Claims.take(:slow, :ann, 600)

    sql("CREATE TABLE commits (at timestamptz)")

    sql("""
    CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql
    AS 'BEGIN UPDATE commits SET at = clock_timestamp(); RETURN NULL; END'
    """)

    sql("""
    CREATE CONSTRAINT TRIGGER stamp AFTER INSERT ON commits INITIALLY DEFERRED
    FOR EACH ROW EXECUTE FUNCTION stamp()
    """)

    finish = fn ->
      Claims.write(:slow, fence, fn -> sql("INSERT INTO commits DEFAULT VALUES") end)
      Claims.release(:slow, fence)
    end

    assert overlap(finish, fn -> Claims.take(:slow, :bob, 5) end) == {:waited, {:ok, 2}}

    assert sql("SELECT held_until >= at + '5 s' FROM claims, commits WHERE id = 'slow'") == [
             [true]
           ]
  end

  test "an id that is revoked again keeps its latest expiry" do
    for expiry <- [1, System.os_time(:second) + 600, 2], do: Tokens.revoke("id", expiry)
    Tokens.clean()
    assert Tokens.revoked?("id")
  end

  test "a quota forgets only the clients whose day is over" do
    for client <- [:gone, :here], _ <- 1..5, do: :ok = Quota.check(client)
    sql("UPDATE quota SET ends_at = now() - interval '2 hours' WHERE client = 'gone'")
    assert Quota.clean() == 1
    assert {:error, {:retry_after, _}} = Quota.check(:here)
  end

  test "numbers have no gap after rollbacks" do
    take = fn n ->
      number = Numbers.next(2030)
      if rem(n, 2) == 0, do: Repo.rollback(:cancelled), else: number
    end

    numbers = for {:ok, number} <- twenty(&Repo.transaction(fn -> take.(&1) end)), do: number
    assert Enum.sort(numbers) == Enum.to_list(1..10)
  end

  test "a file comes back whole until it is deleted" do
    bytes = :binary.copy(<<0, 255>>, 500_000)
    {:ok, key} = Files.put(bytes, "image/png")
    assert %{bytes: ^bytes, content_type: "image/png"} = Files.fetch(key)
    assert Files.put(bytes <> "!", "image/png") == {:error, :too_large}
    Files.delete(key)
    assert Files.fetch(key) == nil
  end

  test "a user is online while one connection is" do
    twenty(&Online.seen(&1, :room, rem(&1, 2)))
    for connection <- 3..20, do: Online.left(connection)
    sql("UPDATE online SET seen_at = now() - interval '61 s' WHERE connection = '2'")
    assert Online.online(:room) == ["1"]
    Online.prune()
    assert sql("SELECT connection FROM online") == [["1"]]
  end

  test "concurrent rows create their days" do
    today = Date.utc_today()
    twenty(&Series.insert(&1, DateTime.add(DateTime.new!(today, ~T[00:00:00]), -rem(&1, 2)), %{}))
    Series.drop_day(Date.add(today, -1))
    assert sql("SELECT count(*) FROM series") == [[10]]
  end

  test "a reader that follows the announcements skips nothing" do
    for messages <- [Chat, Feed] do
      messages.subscribe(:room)
      for n <- 1..20, do: spawn_link(fn -> :ok = messages.post(:room, n, "hello") end)

      read =
        Enum.reduce(1..20, [], fn _, read ->
          assert_receive message when elem(message, 0) in [:posted, :notification]
          read ++ messages.since(:room, List.last(read)[:id] || 0)
        end)

      assert length(read) == 20
      assert_raise FunctionClauseError, fn -> messages.since(:room, nil) end
    end
  end

  test "ids differ, also across a restart of their generator" do
    sql("CREATE TABLE orders (id uuid PRIMARY KEY, parent_id uuid REFERENCES orders)")

    for next <- [
          &Snowflake.next/0,
          &Shop.Uuid.next/0,
          fn -> Repo.insert!(%Order{parent: %Order{}}).id end
        ],
        do: assert(length(Enum.uniq(twenty(fn _ -> next.() end))) == 20)

    for _ <- 1..20 do
      last = Snowflake.next()
      :ok = Supervisor.terminate_child(Shop.Supervisor, Snowflake)
      {:ok, _} = Supervisor.restart_child(Shop.Supervisor, Snowflake)
      assert Snowflake.next() > last
    end
  end
end
