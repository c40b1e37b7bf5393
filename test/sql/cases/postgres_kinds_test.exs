defmodule PostgresKindsTest do
  use SqlCase

  @tag recipe: :end
  test "concurrent increments of a new total all count" do
    assert MyApp.End.total(7) == 0
    assert Enum.sort(concurrently(30, fn _ -> MyApp.End.add(7) end)) == Enum.to_list(1..30)
    assert MyApp.End.add("7", -5) == 25
    assert {MyApp.End.total(7), MyApp.End.total(:other)} == {25, 0}
  end

  @tag recipe: :fetch
  test "the newest report wins in any order of arrival" do
    alias MyApp.Fetch, as: Reports
    assert Reports.fetch(1) == nil
    concurrently(30, &Reports.put(1, &1, %{level: &1}))
    assert Reports.put("1", 30, %{level: 0}) == :stale
    assert Reports.put(1, 2, %{level: 0}) == :stale
    assert Reports.fetch(1) == {%{"level" => 30}, 30}
    assert Reports.put(1, 31, nil) == :ok
    assert Reports.fetch(1) == {nil, 31}
  end

  @tag recipe: :into
  test "concurrent rows create their day's partition, are stored once, and are dropped by day" do
    alias MyApp.Into, as: Rows
    counts = ~s|SELECT tableoid::regclass::text, count(*) FROM "into" GROUP BY 1 ORDER BY 1|
    [day, next] = for ago <- [3, 2], do: Date.add(Date.utc_today(), -ago)
    [first, second] = for one <- [day, next], do: "into_#{Date.to_iso8601(one, :basic)}"
    last = DateTime.new!(day, ~T[23:59:59.999999])
    concurrently(20, &Rows.insert(rem(&1, 10), last, %{value: 1}))
    Rows.insert("a", DateTime.new!(next, ~T[00:00:00]), %{})
    # Half past midnight in Berlin is still the day before in UTC.
    berlin = %{DateTime.new!(next, ~T[00:30:00]) | time_zone: "Europe/Berlin", utc_offset: 3600}
    Rows.insert("b", berlin, %{})
    assert sql(counts) == [[first, 11], [second, 1]]

    for _again <- 1..2, do: assert(Rows.drop_day(day) == :ok)
    assert sql(counts) == [[second, 1]]
    migrate(:into, :down)
    assert sql("SELECT tablename FROM pg_tables WHERE tablename LIKE 'into%'") == []
  end

  @tag recipe: :with
  test "a user is online while any of their connections has a recent heartbeat" do
    alias MyApp.With, as: Online
    for {connection, user} <- [a: 1, b: 1, c: 2, d: 3], do: Online.seen(connection, :lobby, user)
    Online.seen(:a, :other, 1)
    Online.left(:a)
    assert {Online.online(:lobby), Online.online(:other)} == {["1", "2", "3"], []}

    sql(~s|UPDATE "with" SET seen_at = now() - interval '61 seconds' WHERE user_id <> '1'|)
    Online.seen(:c, :lobby, 2)
    assert Online.online(:lobby) == ["1", "2"]
    Online.prune()
    assert sql(~s|SELECT connection FROM "with" ORDER BY 1|) == [["b"], ["c"]]
  end

  @tag recipe: :using
  test "a file keeps its bytes, and one that is too large is refused" do
    alias MyApp.Using, as: Files
    bytes = :binary.copy(<<0, 255>>, 500_000)
    {:ok, key} = Files.put(bytes, "image/png")
    assert Files.fetch(key) == %{bytes: bytes, content_type: "image/png", etag: ~s("#{key}")}
    assert Files.put(bytes <> "!", "image/png") == {:error, :too_large}
    assert {Files.delete(key), Files.fetch(key)} == {:ok, nil}
  end

  @tag recipe: :using
  test "a file has no type with which it could run a script" do
    type_of = &MyApp.Using.fetch(elem(MyApp.Using.put("<script>", &1), 1)).content_type
    assert type_of.("text/plain; charset=UTF-8") == "text/plain; charset=UTF-8"

    for type <- ["text/html", "image/svg+xml", "text/plain; charset=x,text/html", ""],
        do: assert(type_of.(type) == "application/octet-stream")
  end

  @tag recipe: :into
  test "a row that violates another unique index raises" do
    now = DateTime.utc_now()
    sql(~s|CREATE UNIQUE INDEX ON "into" (at, data)|)
    insert = &MyApp.Into.insert(&1, now, %{})
    assert {insert.("a"), insert.("a")} == {:ok, :ok}
    assert_raise Postgrex.Error, fn -> insert.("b") end
  end
end
