defmodule SqlMeasurementsTest do
  use ExUnit.Case
  import Callers
  alias Shop.{Latest, Readings, Series}

  defp flush(buffer) do
    send(buffer, :write)
    :sys.get_state(buffer, :infinity)
  end

  test "rows wait for a late partition, and hold up no other day" do
    sql("ALTER TABLE readings RENAME TO plain")
    sql("CREATE TABLE readings (LIKE plain, CHECK (data <> '0')) PARTITION BY RANGE (at)")
    sql("CREATE TABLE recent PARTITION OF readings FOR VALUES FROM ('2001-01-01') TO (MAXVALUE)")
    :ets.insert(Readings, {Ecto.UUID.generate(), ~U[2000-01-01 00:00:00Z], 3})
    Enum.each(0..2, &Readings.add/1)
    flush(Readings)
    assert sql("SELECT data FROM readings ORDER BY data") == [[1], [2]]
    sql("CREATE TABLE late PARTITION OF readings DEFAULT")
    flush(Readings)
    assert sql("SELECT data FROM late") == [[3]]
  end

  test "the newest value wins, whichever node writes last" do
    sql("INSERT INTO latest VALUES ('newer', '1', 'infinity'), ('older', '1', '-infinity')")
    for id <- [:newer, :older], do: Latest.report(id, 2)
    flush(Latest)
    assert sql("SELECT value FROM latest ORDER BY id") == [[1], [2]]
  end

  test "a new day does not wait for a report" do
    now = DateTime.utc_now()
    insert = fn -> Series.insert(1, now, %{}) end
    assert overlap(fn -> sql("SELECT * FROM series") end, insert) == {:free, :ok}
    assert sql("SELECT id FROM series_#{Date.to_iso8601(now, :basic)}") == [["1"]]
  end

  test "only a recent day is created by its first row" do
    insert = &Series.insert(1, DateTime.add(DateTime.utc_now(), &1, :day), %{})
    days = fn -> sql("SELECT count(*) FROM pg_inherits WHERE inhparent = 'series'::regclass") end
    before = days.()
    for far <- [-20_000, -8, 3, 20_000], do: assert_raise(ArgumentError, fn -> insert.(far) end)
    assert days.() == before
    for near <- [-6, 1], do: assert(insert.(near) == :ok)

    Series.create_day(~D[2001-01-01])
    assert Series.insert(1, ~U[2001-01-01 12:00:00Z], %{}) == :ok
    Series.drop_day(~D[2001-01-01])
    assert_raise ArgumentError, fn -> Series.insert(2, ~U[2001-01-01 12:00:00Z], %{}) end
  end

  test "dropping a day gives way to a report" do
    Series.create_day(~D[2030-01-01])
    drop = fn -> catch_error(Series.drop_day(~D[2030-01-01])) end

    Shop.Repo.transaction(fn ->
      sql("SELECT * FROM series")
      assert %{postgres: %{code: :lock_not_available}} = Task.await(Task.async(drop), 30_000)
    end)
  end

  test "values wait while a new required column has no default" do
    sql("TRUNCATE latest")
    sql("ALTER TABLE latest ADD tenant text NOT NULL")
    for id <- [:one, :two], do: Latest.report(id, nil)
    flush(Latest)
    sql("ALTER TABLE latest DROP tenant")
    flush(Latest)
    assert sql("DELETE FROM latest RETURNING id") |> Enum.sort() == [["one"], ["two"]]
  end
end
