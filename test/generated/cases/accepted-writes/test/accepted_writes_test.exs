defmodule AcceptedWritesTest do
  use ExUnit.Case
  import ExUnit.CaptureLog
  alias Shop.{Latest, Once, Quota, Repo, Rows, Sums}

  defp sql(statement), do: Repo.query!(statement).rows
  defp flush(buffer), do: send(buffer, :write) && :sys.get_state(buffer, :infinity)
  defp drain(buffer), do: flush(buffer) && (:ets.info(buffer, :size) == 0 or drain(buffer))

  test "data that Postgres would reject raises, and replaces nothing" do
    good = %{"text" => "\\u0000"}
    longest = Base.encode64(:crypto.strong_rand_bytes(1_500))
    assert {Rows.add(good), Latest.report(longest, good)} == {:ok, :ok}

    for bad <- ["a\0", "\\\0", %{"\0" => 1}, [<<255>>], %{a: {1, 2}}, self(), 1..2] do
      catch_error(Rows.add(bad))
      catch_error(Latest.report(longest, bad))
    end

    assert Quota.Writer.id!(:inet.ntoa({127, 0, 0, 1})) == "127.0.0.1"

    for id <- ["a\0", ~c"a\0", ["ab", "c"], <<255>>, longest <> longest] do
      assert_raise ArgumentError, fn -> Latest.report(id, 1) end
      assert_raise ArgumentError, fn -> Sums.add(id) end
    end

    Enum.each([Rows, Latest], &drain/1)
    assert sql(~s|SELECT data FROM "rows"|) == [[good]]
    assert sql("SELECT id, value FROM latest") == [[longest, good]]
  end

  # Calls `count` twice for each id. The flush after each round times out.
  defp time_out_twice(buffer, table, count) do
    sql("DROP SEQUENCE IF EXISTS batches")
    sql("CREATE SEQUENCE batches")

    # The second batch waits for the test's lock, ignores its cancellation, and commits late.
    sql("""
    CREATE OR REPLACE FUNCTION stall() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      IF nextval('batches') = 1 THEN RETURN NULL; END IF;
      LOOP
        BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NULL;
        EXCEPTION WHEN query_canceled THEN NULL; END;
      END LOOP;
    END $$
    """)

    sql("CREATE TRIGGER stall AFTER INSERT ON #{table} EXECUTE FUNCTION stall()")

    rounds = fn ->
      sql("SELECT pg_advisory_xact_lock(1)")

      for amount <- [1, 10] do
        :sys.suspend(buffer, :infinity)
        for id <- 1..10_001, do: :ok = count.(id, amount)
        assert capture_log(fn -> :sys.resume(buffer) && flush(buffer) end) =~ "Write postponed"
      end
    end

    Repo.transaction(rounds, timeout: :infinity)
  end

  test "a flush that commits after its timeout counts once" do
    time_out_twice(Sums, "sums", &Sums.add/2)
    drain(Sums)
    assert sql("SELECT total, count(*) FROM sums GROUP BY total") == [[11, 10_001]]
  end

  test "a quota's flush that commits after its timeout counts once" do
    time_out_twice(Quota, "quota", fn id, _amount -> Quota.check(id) end)
    Stream.repeatedly(fn -> flush(Quota) end) |> Enum.find(&(&1.unconfirmed == []))
    assert sql("SELECT used, count(*) FROM quota GROUP BY used") == [[2, 10_001]]
    assert Enum.all?(:ets.tab2list(Quota), &match?({_key, 2, 0}, &1))
  end

  test "once raises in a transaction, so the retry runs" do
    key = "paid-#{System.os_time()}"
    work = fn -> Repo.transaction(fn -> :done end) end
    unnamed = start_supervised!({Repo, name: nil, pool_size: 1})

    for repo <- [unnamed, Repo] do
      Repo.put_dynamic_repo(repo)
      assert_raise ArgumentError, fn -> Repo.transaction(fn -> Once.once(key, work) end) end
    end

    assert Repo.checkout(fn -> Once.once(key, work) end) == {:ok, :done}
    assert Once.once(key, work) == :duplicate
  end
end
