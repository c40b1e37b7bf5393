defmodule PostgresTest do
  use SqlCase

  @uuid "0b0f5a5e-6f0c-4f0e-9a55-3c1d2e4f6a7b"

  describe "stock" do
    @describetag recipe: :table
    alias MyApp.Table, as: Stock

    setup do
      sql(~s|INSERT INTO "table" VALUES ('7', 10)|)
      :ok
    end

    defp available, do: sql(~s|SELECT available FROM "table"|)

    test "thirty buyers get ten items" do
      results = concurrently(30, &Stock.reserve(&1, 7, 1))
      assert Enum.frequencies(results) == %{{:ok, :reserved} => 10, {:error, :sold_out} => 20}
      assert available() == [[0]]
    end

    test "an order that was refused holds nothing, and leaves the caller's transaction alive" do
      assert in_transaction(fn -> Stock.reserve(1, 7, 11) end) == {:error, :sold_out}
      assert Stock.reserve(1, 7, 10) == {:ok, :reserved}
    end

    test "retried reservations and releases change the stock only once" do
      assert Enum.uniq(concurrently(10, fn _ -> Stock.reserve(@uuid, 7, 3) end)) == [
               ok: :reserved
             ]

      assert in_transaction(fn -> Stock.reserve(@uuid, "7", 4) end) ==
               {:error, {:already_reserved, 3}}
      assert available() == [[7]]
      assert Enum.uniq(concurrently(10, fn _ -> Stock.release(@uuid, 7) end)) == [ok: :released]
      assert in_transaction(fn -> Stock.reserve(@uuid, 7, 3) end) == {:error, :released}
      assert available() == [[10]]
    end

    test "a release that overtakes its reservation wins, and unknown items are errors" do
      assert Stock.release(:early, 7) == {:ok, :released}
      assert Stock.reserve(:early, 7, 1) == {:error, :released}
      assert in_transaction(fn -> Stock.reserve(1, 8, 1) end) == {:error, :unknown_item}
      assert Stock.release(1, 8) == {:error, :unknown_item}
      assert available() == [[10]]
    end
  end

  describe "ledger" do
    @describetag recipe: :check
    alias MyApp.Check, as: Ledger

    setup do
      sql(~s|INSERT INTO "check" SELECT n::text, 100 FROM generate_series(1, 20) n|)
      :ok
    end

    defp balances,
      do: sql(~s|SELECT balance FROM "check" WHERE account IN ('1', '2') ORDER BY account|)

    test "a retry moves nothing, and the same id with other arguments is a conflict" do
      assert Enum.uniq(concurrently(10, fn _ -> Ledger.transfer(:t, 1, 2, 100) end)) == [
               ok: :moved
             ]

      for {from, to, amount} <- [{1, 2, 50}, {2, 1, 100}, {1, 3, 100}, {3, 4, 100}],
          do: assert(Ledger.transfer(:t, from, to, amount) == {:error, :conflict})

      assert balances() == [[0], [200]]
    end

    test "one id is booked once, also between unrelated accounts at the same time" do
      for id <- 1..5 do
        results = concurrently(10, &Ledger.transfer(id, &1, &1 + 10, 1))
        assert Enum.frequencies(results) == %{{:ok, :moved} => 1, {:error, :conflict} => 9}
      end
    end

    test "opposite transfers do not deadlock, and no account is overdrawn" do
      assert Enum.uniq(concurrently(20, &Ledger.transfer(&1, 1 + rem(&1, 2), 2 - rem(&1, 2), 5))) ==
               [ok: :moved]

      results = concurrently(10, &Ledger.transfer(100 + &1, 1, 2, 30))
      assert Enum.frequencies(results) == %{{:ok, :moved} => 3, {:error, :not_enough} => 7}
      assert balances() == [[10], [190]]
    end

    test "a transfer does not wait for a new row that references its account" do
      sql(~s|CREATE TABLE payments (payee text REFERENCES "check")|)
      transfer = fn -> Ledger.transfer(1, 1, 2, 5) end
      assert beside("INSERT INTO payments VALUES ('2')", transfer) == {:ok, :moved}
    end

    test "both accounts must exist and differ" do
      assert in_transaction(fn -> Ledger.transfer(1, 1, :nobody, 1) end) ==
               {:error, :unknown_account}
      assert Ledger.transfer(1, :nobody, 1, 1) == {:error, :unknown_account}
      assert in_transaction(fn -> Ledger.transfer(1, 1, "1", 1) end) == {:error, :same_account}
    end
  end

  @tag recipe: :group
  test "items: concurrent additions are all kept, under any kind of id but nil" do
    alias MyApp.Group, as: Items
    assert Items.put(1, 2, 1) == :ok
    concurrently(3, &Items.put("1", Enum.at([2, :pen, @uuid], &1 - 1), &1 + 1))
    assert Items.items(1) == %{"2" => 2, "pen" => 3, @uuid => 4}
    assert Items.delete(1, :pen) == :ok
    assert Items.items(1) == %{"2" => 2, @uuid => 4}
    assert Items.items(2) == %{}
    assert_raise FunctionClauseError, fn -> Items.put(nil, 2, 1) end
  end

  @tag recipe: :user
  test "records: one of ten writers of a version wins, and nil is data" do
    alias MyApp.User, as: Records
    assert Records.fetch(1) == nil
    assert Records.create(1, nil) == :ok
    assert Records.create("1", %{}) == {:error, :taken}
    assert Records.fetch(1) == {nil, 1}
    results = concurrently(10, &Records.update(1, 1, %{by: &1}))
    assert Enum.frequencies(results) == %{{:ok, 2} => 1, {:error, :changed} => 9}
    assert Records.fetch(1) == {%{"by" => Enum.find_index(results, &(&1 == {:ok, 2})) + 1}, 2}
    assert Records.update(1, 2, nil) == {:ok, 3}
  end

  @tag recipe: :limit
  test "quota: exactly the limit passes, and the next day starts again" do
    alias MyApp.Limit, as: Quota
    assert Quota.check(42) == :ok
    sql(~s|UPDATE "limit" SET used = 995|)

    {passed, refused} =
      concurrently(20, fn _ -> Quota.check("42") end) |> Enum.split_with(&(&1 == :ok))

    assert length(passed) == 5

    for result <- refused,
        do: assert(match?({:error, {:retry_after, seconds}} when seconds in 1..86_400, result))

    assert Quota.check(:other) == :ok
    assert Quota.clean() == 0
    sql(~s|UPDATE "limit" SET ends_at = now()|)
    assert Quota.check(42) == :ok
    assert sql(~s|SELECT used FROM "limit" WHERE client = '42'|) == [[1]]
  end

  @tag recipe: :offset
  test "numbers: rollbacks leave no gap" do
    alias MyApp.Offset, as: Numbers

    results =
      concurrently(20, fn caller ->
        Repo.transaction(fn ->
          number = Numbers.next(2030)
          if rem(caller, 2) == 0, do: Repo.rollback(:failed), else: number
        end)
      end)

    assert Enum.sort(for {:ok, number} <- results, do: number) == Enum.to_list(1..10)
    assert_raise RuntimeError, fn -> Numbers.next(2030) end
  end

  describe "results" do
    @describetag recipe: :select
    alias MyApp.Select, as: Results

    defp never, do: fn -> flunk("computed again") end

    test "one caller computes; it and its waiters hold no connection, and the lease is renewed" do
      work = blocked_work()

      first =
        Task.async(fn ->
          Results.fetch(1, fn -> %{held: Repo.checked_out?(), total: work.()} end)
        end)

      assert_receive {:working, worker}
      waiters = for _ <- 1..12, do: waiting(fn -> Results.fetch("1", never()) end)
      assert sql("SELECT 1") == [[1]]

      expiry = fn -> sql(~s|SELECT expires_at::text FROM "select"|) end
      before = expiry.()
      eventually(fn -> expiry.() > before end)

      finish(worker, 5)

      assert Enum.uniq(Task.await_many([first | waiters], :infinity)) == [
               %{"held" => false, "total" => 5}
             ]
    end

    test "concurrent misses compute once" do
      results = concurrently(20, fn caller -> Results.fetch(:key, fn -> caller end) end)
      assert [_one] = Enum.uniq(results)
    end

    test "nil, false and lists are results" do
      for {value, key} <- Enum.with_index([nil, false, [], [1, [2]], "text"]) do
        assert Results.fetch(key, fn -> value end) == value
        assert Results.fetch(key, never()) == value
      end
    end

    test "a caller that raises, is killed or loses its node leaves the key to the next" do
      assert_raise ArithmeticError, fn -> Results.fetch(1, fn -> raise ArithmeticError end) end
      assert sql(~s|SELECT key FROM "select"|) == []

      work = blocked_work()
      spawn(fn -> Results.fetch(1, work) end)
      assert_receive {:working, worker}
      Process.exit(worker, :kill)
      assert Results.fetch(1, fn -> 2 end) == 2

      sql(~s|UPDATE "select" SET value = NULL, expires_at = now()|)
      assert Results.fetch(1, fn -> 3 end) == 3
    end

    test "expired results are computed again, and cleaned" do
      assert Results.fetch(:a, fn -> 1 end, 0) == 1
      assert Results.fetch(:a, fn -> 2 end, 0) == 2
      assert Results.fetch(:b, fn -> 3 end) == 3
      assert Results.clean() == 1
    end
  end

  for {recipe, module} <- [to: MyApp.To, from: MyApp.From] do
    @tag recipe: recipe
    test "messages (#{recipe}): announced, stored once, and read in order" do
      messages = unquote(module)
      messages.subscribe("1")
      assert Enum.uniq(concurrently(10, fn _ -> messages.post(1, 7, "hello") end)) == [:ok]
      assert_receive announcement when elem(announcement, 0) in [:posted, :notification]
      assert in_transaction(fn -> messages.post(1, 7, "other") end) == {:error, :conflict}
      assert messages.post(:elsewhere, 7, "other") == :ok
      assert messages.post(1, @uuid, "again") == :ok
      assert [%{id: id, client_id: "7", body: "hello"}, second] = messages.since(1)
      assert messages.since(1, id) == [second]
    end
  end

  @tag recipe: :to
  test "messages: one in a transaction is announced when it can be read" do
    MyApp.To.subscribe(:late)

    in_transaction(fn ->
      assert MyApp.To.post(:late, 1, "hello") == :ok
      refute_receive {:posted, :late}, 100
    end)

    assert_receive {:posted, :late}
    assert [%{body: "hello"}] = MyApp.To.since(:late)
  end
end
