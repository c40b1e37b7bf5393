defmodule BatchesTest do
  use SqlCase
  alias MyApp.All, as: Sums
  alias MyApp.Any, as: Quota
  alias MyApp.Column, as: Rows
  alias MyApp.Desc, as: Latest
  alias MyApp.Having, as: Online

  @bad_values [%{path: "a\0b"}, %{a: <<255>>}, %{a: {1, 2}}, %{{1, 2} => 3}, 1..2]

  defp bad_ids, do: ["a\0b", <<255>>, Base.encode64(:crypto.strong_rand_bytes(9_000))]
  defp count(table), do: hd(hd(sql(~s|SELECT count(*) FROM "#{table}"|)))
  defp rejections(function), do: length(String.split(capture_log(function), "Rejected")) - 1

  defp rejected(table) do
    for [entry] <- sql(~s|SELECT entry FROM "#{table}_rejected"|),
        do: :erlang.binary_to_term(entry)
  end

  @tag recipe: :any
  test "a quota counts other nodes' requests, and survives outages and a restart" do
    for outage <- outages() do
      during(outage, fn ->
        assert Quota.check("anna") == :ok
        tick(Quota, :write)
      end)
    end

    tick(Quota, :write)
    assert sql(~s|SELECT used FROM "any"|) == [[length(outages())]]
    sql(~s|UPDATE "any" SET used = 990|)
    assert Quota.check("anna") == :ok
    tick(Quota, :write)
    assert Enum.count(1..20, fn _ -> Quota.check("anna") == :ok end) == 9

    stop_supervised!(Quota)
    start_supervised!(Quota)
    assert {:error, {:retry_after, _seconds}} = Quota.check("anna")
    assert Quota.check("ben") == :ok
  end

  for {recipe, buffer} <- [column: Rows, all: Sums, desc: Latest] do
    describe "buffer #{recipe}" do
      @describetag recipe: recipe, buffer: buffer

      setup %{buffer: buffer},
        do: [add: if(buffer == Latest, do: &Latest.report(&1, %{a: 1}), else: &buffer.add/1)]

      test "keeps its entries through every outage", %{add: add, buffer: buffer, recipe: table} do
        for {outage, round} <- Enum.with_index(outages(), 1) do
          during(outage, fn ->
            for n <- 1..1_000, do: :ok = add.("#{outage} #{n}")
            tick(buffer, :write)
          end)

          tick(buffer, :write)
          assert count(table) == round * 1_000
        end
      end

      test "is bounded", %{add: add, buffer: buffer} do
        :sys.suspend(buffer)
        for n <- 1..100_000, do: :ok = add.(n)
        assert add.(0) == {:error, :full}
        if buffer != Rows, do: assert(add.(1) == :ok)
        Process.exit(Process.whereis(buffer), :kill)
      end

      test "writes several batches at shutdown", %{add: add, buffer: buffer, recipe: table} do
        for n <- 1..5_001, do: add.(n)
        stop_supervised!(buffer)
        assert count(table) == 5_001
      end
    end
  end

  @tag recipe: :column
  test "rows: the bad ones raise in the caller, and the others are stored" do
    for n <- 1..1_000, do: Rows.add(%{n: n})
    for value <- @bad_values, do: catch_error(Rows.add(value))
    Rows.add(nil)
    tick(Rows, :write)
    assert sql(~s|SELECT count(*), sum((data->>'n')::int) FROM "column"|) == [[1_001, 500_500]]
    assert :ets.info(Rows, :size) == 0
  end

  @tag recipe: :column
  test "rows: an encoder error rejects one row, and a writer error none" do
    assert rejections(fn ->
             data = %{user: %{__struct__: Ecto.Association.NotLoaded}}
             :ets.insert(Rows, {String.duplicate("0", 32), DateTime.utc_now(), data})
             for n <- 1..100, do: Rows.add(%{n: n})
             tick(Rows, :write)
           end) == 1

    assert count("column") == 100
    broken = fn _batch -> raise UndefinedFunctionError end
    remove = &send(self(), {:removed, &1})
    assert capture_log(fn -> Rows.Writer.write([{1}, {2}], broken, remove) end) =~ "postponed"
    refute_received {:removed, _entry}
  end

  @tag recipe: :column
  test "rows: they wait while a new required column has no default" do
    sql(~s|ALTER TABLE "column" ADD tenant text NOT NULL|)
    Enum.each([nil, 1], &Rows.add/1)
    tick(Rows, :write)
    sql(~s|ALTER TABLE "column" ALTER tenant SET DEFAULT 'main'|)
    tick(Rows, :write)
    assert count("column") == 2
  end

  @tag recipe: :column
  test "rows: they wait for a late partition, and one that violates a check is set aside" do
    sql(~s|ALTER TABLE "column" RENAME TO plain|)
    sql(~s|CREATE TABLE "column" (LIKE plain, CHECK (data <> '0')) PARTITION BY RANGE (at)|)
    Enum.each(0..10, &Rows.add/1)
    tick(Rows, :write)
    sql(~s|CREATE TABLE late PARTITION OF "column" DEFAULT|)
    tick(Rows, :write)
    assert {count("column"), :ets.info(Rows, :size)} == {10, 0}
    assert [{_id, _at, 0}] = rejected("column")
  end

  @tag recipe: :column
  test "rows: one that violates a unique index is set aside, and a repeated one is not" do
    sql(~s|CREATE UNIQUE INDEX ON "column" (data)|)
    Rows.add("first")
    [stored] = :ets.tab2list(Rows)
    tick(Rows, :write)
    :ets.insert(Rows, stored)
    Enum.each(["first", "second"], &Rows.add/1)
    assert rejections(fn -> tick(Rows, :write) end) == 1
    assert {2, [{_id, _at, "first"}]} = {count("column"), rejected("column")}
  end

  @tag recipe: :desc
  test "latest: a bad entry stays in the buffer until it can be set aside" do
    sql(~s|ALTER TABLE "desc" ADD CHECK (value <> '0')|)
    sql("ALTER TABLE desc_rejected RENAME TO elsewhere")
    Latest.report("a", 0)
    assert capture_log(fn -> tick(Latest, :write) end) =~ "Write postponed"
    sql("ALTER TABLE elsewhere RENAME TO desc_rejected")
    tick(Latest, :write)
    assert {0, [{"a", 0, _at}]} = {:ets.info(Latest, :size), rejected("desc")}
  end

  @tag recipe: :all
  test "sums: equal amounts that violate a check are each set aside" do
    sql(~s|ALTER TABLE "all" ADD CHECK (total >= 0)|)
    assert rejections(fn -> for _ <- 1..2, do: Sums.add(1, -5) && tick(Sums, :write) end) == 2
    assert [{"1", -5, _}, {"1", -5, _}] = rejected("all")
  end

  @tag recipe: :desc
  test "latest: any kind of id, the newest value wins, and bad entries raise in the caller" do
    assert rejections(fn ->
             for n <- 1..1_000, do: Latest.report("device #{n}", %{n: n})
             for value <- @bad_values, do: catch_error(Latest.report("device 1", value))
             for id <- bad_ids(), do: catch_error(Latest.report(id, %{}))
             Latest.report("42", %{a: 0})
             Latest.report(42, %{a: 1})
             Latest.report(:empty, nil)
             tick(Latest, :write)
           end) == 0

    assert count("desc") == 1_002
    value = fn -> sql(~s|SELECT value FROM "desc" WHERE id = '42'|) end
    assert value.() == [[%{"a" => 1}]]

    Latest.report(42, [2])
    tick(Latest, :write)
    sql(~s|UPDATE "desc" SET seen_at = now() + interval '1 hour'|)
    Latest.report(42, "older than another node's")
    tick(Latest, :write)
    assert value.() == [[[2]]]
  end

  @tag recipe: :all
  test "sums: nothing is lost or doubled by writes, a read-only database or bad entries" do
    concurrently(10, fn _ ->
      for n <- 1..1_000 do
        Sums.add(7)
        if rem(n, 250) == 0, do: tick(Sums, :write)
      end
    end)

    during(:read_only, fn ->
      for _ <- 1..1_000, do: Sums.add("x")
      tick(Sums, :write)
    end)

    for id <- bad_ids(), do: assert_raise(ArgumentError, fn -> Sums.add(id) end)
    catch_error(Sums.add("huge", 2 ** 63))

    assert rejections(fn ->
             for _ <- 1..2, do: Sums.add("huge", 2 ** 62)
             Sums.add(:x, -1)
             tick(Sums, :write)
           end) == 1

    assert Enum.map(["7", :x, "huge"], &Sums.total/1) == [10_000, 999, 0]
  end

  describe "online" do
    @describetag recipe: :having

    test "a user is listed until the last process leaves or exits, or the node is silent" do
      start_supervised!({Agent, fn -> Online.enter("1") end})
      Online.enter(1)
      Online.leave()
      tick(Online, :write)
      assert Online.online?(1)
      stop_supervised!(Agent)
      eventually(fn -> tick(Online, :write) && not Online.online?(1) end)

      Process.flag(:trap_exit, true)
      Online.enter(:ann)
      tick(Online, :write)
      stop_supervised!(Online)
      assert Online.online?("ann")
      sql(~s|UPDATE "having_nodes" SET alive_until = now() - interval '2 days'|)
      refute Online.online?("ann")
      start_children(:having)
      tick(Online, :write)
      assert count("having") == 0
    end

    test "it outlives every outage, and is silent under the sandbox" do
      for outage <- outages() do
        log =
          during(outage, fn ->
            Online.enter(outage)
            capture_log(fn -> tick(Online, :write) end)
          end)

        assert log =~ "Write postponed" == (outage != :sandbox)
        tick(Online, :write)
        assert Online.online?(outage)
      end
    end

    test "an id that Postgres would reject raises in the caller" do
      for id <- bad_ids(), do: assert_raise(ArgumentError, fn -> Online.enter(id) end)
    end

    test "a long outage does not grow the backlog" do
      during(:repo_stopped, fn ->
        :sys.suspend(Online)
        for id <- 0..100_001, do: Online.enter(id)
        :sys.resume(Online)
        assert MapSet.size(tick(Online, :write).changed) < 10
      end)

      tick(Online, :write)
      assert sql(~s|SELECT id FROM "having"|) == [["100001"]]
    end
  end
end
