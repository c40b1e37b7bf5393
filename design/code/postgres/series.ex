defmodule MyApp.Thing do
  @moduledoc """
  Append-only rows in a Postgres table with one partition per UTC day.

  A day's partition is created by its first row, but only from `@late_days` ago until tomorrow. So
  a wrong clock cannot create tables without limit, nor a late row bring a dropped day back.
  Nothing is deleted until you call `drop_day/1`, for example from a nightly job.
  """

  alias MyApp.Repo

  # Keep it below the number of days for which you keep rows.
  @late_days 7

  @insert """
  INSERT INTO "thing" (id, at, data) VALUES ($1, $2::text::timestamptz, $3)
  ON CONFLICT (at, id) DO NOTHING
  """
  @exists "SELECT to_regclass(quote_ident($1)) IS NOT NULL"
  @lock "SELECT pg_advisory_xact_lock(hashtext('MyApp.Thing'))"

  @doc """
  Stores a row once: a retry with the same id and time changes nothing. Raises if its day has no
  partition, and is too early or too late to get one. Do not call it in a long transaction.
  """
  @spec insert(String.t() | integer, DateTime.t(), map) :: :ok
  def insert(id, %DateTime{} = at, data) when id != nil and not is_list(id) and is_map(data) do
    day = at |> DateTime.shift_zone!("Etc/UTC") |> DateTime.to_date()
    if Repo.query!(@exists, [partition(day)]).rows == [[false]], do: create_day(recent!(day))
    Repo.query!(@insert, [to_string(id), DateTime.to_iso8601(at), data])
    :ok
  end

  @doc """
  Deletes all rows of a day, which cannot be undone. While a report or a backup reads the table, it
  raises after half a second, because every insert would queue behind it. Try again later.
  """
  @spec drop_day(Date.t()) :: :ok
  def drop_day(%Date{} = day) do
    drop = ~s|DROP TABLE IF EXISTS "#{partition(day)}"|
    change(["SET LOCAL lock_timeout = 500", drop])
  end

  @doc "Creates the partition of any day, as for an import of old rows."
  @spec create_day(Date.t()) :: :ok
  def create_day(%Date{} = day) do
    # `PARTITION OF` would wait for every reader of the table. `ATTACH` does not.
    attach = """
    DO $$ BEGIN
      CREATE TABLE "#{partition(day)}" (LIKE "thing" INCLUDING ALL EXCLUDING IDENTITY);
      ALTER TABLE "thing" ATTACH PARTITION "#{partition(day)}"
        FOR VALUES FROM ('#{day} 00:00Z') TO ('#{Date.add(day, 1)} 00:00Z');
    EXCEPTION WHEN duplicate_table THEN -- Another caller was first.
    END $$
    """

    change([attach])
  end

  @spec recent!(Date.t()) :: Date.t()
  defp recent!(day) do
    if Date.diff(day, Date.utc_today()) in -@late_days..1,
      do: day,
      else: raise(ArgumentError, "#{day} is not a recent day: to store it, call create_day/1")
  end

  # Without the lock, one of two nodes that create a partition at once would fail.
  defp change(statements) do
    {:ok, _results} = Repo.transaction(fn -> Enum.map([@lock | statements], &Repo.query!/1) end)
    :ok
  end

  defp partition(day), do: "thing_#{Date.to_iso8601(day, :basic)}"
end
